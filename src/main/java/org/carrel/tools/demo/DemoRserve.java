package org.carrel.tools.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.domain.app.FrontRules;
import org.carrel.server.lifecycle.StartException;

/// The demo's Rserve configuration.
/// @param port the loopback port, up to 65535, or 0 to disable Rserve
/// @param requested whether the user specified the port. If so, problems with Rserve are reported, and startup fails if
///     the port is in use
record DemoRserve(int port, boolean requested) {
    private static final int MAX_PORT = 65_535;

    DemoRserve {
        if (port < 0 || port > MAX_PORT)
            throw new IllegalArgumentException(
                    "--rserve-port must be between 0 (no Rserve) and " + MAX_PORT + ", not " + port);
    }

    /// @param requested the port that the user specified, if any
    static DemoRserve of(Optional<Integer> requested) {
        return new DemoRserve(requested.orElse(FrontRules.DEFAULT_PORT), requested.isPresent());
    }

    /// Checks that the Rserve port is free. Only the node that opens the port should call this method.
    /// @return this configuration if the port is free. If the default port is in use, the result disables Rserve,
    ///     so that the demo can still start
    DemoRserve checkPort(Consumer<String> print) throws StartException {
        if (port == 0) return this;
        try (Socket probe = new Socket()) {
            // Bind without listening, so that a client that connects at this moment is not accepted and then reset.
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return this;
        } catch (IOException taken) {
            String message = "could not open port " + port + " for Rserve (" + taken.getMessage()
                    + "). To see which process uses the port, run: ss -ltnp 'sport = :" + port + "'";
            if (requested)
                throw new StartException(message
                        + ". Choose another port with --rserve-port PORT, or disable Rserve with --rserve-port 0");
            print.accept(message + ". The demo continues without Rserve; choose another port with --rserve-port PORT");
            return new DemoRserve(0, false);
        }
    }

    DemoSettings applyTo(DemoSettings demo, DemoNode me) {
        return port == 0 ? demo : demo.withRserve(me, port);
    }

    /// Returns the command-line arguments that pass this configuration to other nodes or to a restarted process.
    List<String> arguments() {
        return List.of("--rserve-port", Integer.toString(port));
    }

    /// Returns the lines about Rserve for the demo's startup summary.
    List<String> summaryLines(int nodes) {
        String where = nodes == 1 ? "" : " (runs on all " + nodes + " nodes)";
        return List.of(
                "Rserve         localhost:" + port + ", for R clients" + where,
                "  for example  Rscript -e 'library(RSclient); RS.eval(RS.connect(port = " + port + "), 6 * 7)'");
    }
}
