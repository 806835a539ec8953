package org.carrel.tools.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.domain.app.FrontRules;
import org.carrel.server.StartException;

/// Where programs reach R in the demo, if they do.
/// @param port  on loopback, 0 to 65535; 0: nowhere
/// @param asked by the user: then what stands in the way is said, and a port that is taken ends the start
record DemoRserve(int port, boolean asked) {
    private static final int LAST_PORT = 65_535;

    DemoRserve {
        if (port < 0 || port > LAST_PORT)
            throw new IllegalArgumentException(
                    "--rserve-port must be between 0 (no Rserve) and " + LAST_PORT + ", not " + port);
    }

    /// @param asked by the user
    static DemoRserve of(Optional<Integer> asked) {
        return new DemoRserve(asked.orElse(FrontRules.DEFAULT_PORT), asked.isPresent());
    }

    /// To be asked by the node that opens the port. Somebody else's Rserve on the usual one is no reason to have no
    /// demo.
    /// @return none where the usual port is taken
    DemoRserve free(Consumer<String> say) throws StartException {
        if (port == 0) return this;
        try (Socket probe = new Socket()) {
            // bound but never listening: a client that came just now would be taken and then reset
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return this;
        } catch (IOException taken) {
            String who = "could not open port " + port + " for Rserve (" + taken.getMessage()
                    + "). To see which process uses the port, run: ss -ltnp 'sport = :" + port + "'";
            if (asked)
                throw new StartException(
                        who + ". Choose another port with --rserve-port PORT, or disable Rserve with --rserve-port 0");
            say.accept(who + ". The demo continues without Rserve; choose another port with --rserve-port PORT");
            return new DemoRserve(0, false);
        }
    }

    DemoSettings in(DemoSettings demo, DemoNode me) {
        return port == 0 ? demo : demo.withRserve(me, port);
    }

    /// for the commands of other nodes, and of the next life
    List<String> words() {
        return List.of("--rserve-port", Integer.toString(port));
    }

    /// for people, to be printed below the portal's address
    List<String> lines(int nodes) {
        String where = nodes == 1 ? "" : " (runs on all " + nodes + " nodes)";
        return List.of(
                "Rserve         localhost:" + port + ", for R clients" + where,
                "  for example  Rscript -e 'library(RSclient); RS.eval(RS.connect(port = " + port + "), 6 * 7)'");
    }
}
