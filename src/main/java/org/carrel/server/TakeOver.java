package org.carrel.server;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.base.ProgramVersion;
import org.carrel.config.Settings;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.Listening;
import org.carrel.gateway.restart.Message.Me;
import org.carrel.gateway.restart.Predecessor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// A start in the place of a running Carrel, or one in nobody's place.
public final class TakeOver {
    private static final Logger log = LoggerFactory.getLogger(TakeOver.class);
    private static final TakeOver OF_NOBODY = new TakeOver(Optional.empty());

    private final Optional<Predecessor> predecessor;
    private final List<HandedConnection> handedConnections = new ArrayList<>();
    private int busy;

    private TakeOver(Optional<Predecessor> predecessor) {
        this.predecessor = predecessor;
    }

    /// The option of commands that start a Carrel, and their words for the one that comes after.
    public static final class Wish {
        private static final Pattern SETTING = Pattern.compile("CARREL_(?!TOKEN|URL|SESSION).*|XDG_.*|NOTIFY_SOCKET");

        @Spec(Spec.Target.MIXEE)
        private @Nullable CommandSpec spec;

        @Option(
                names = "--take-over",
                description = "Replace the Carrel process that uses this state directory, as `carrel upgrade` does.")
        private boolean takeOver;

        /// To be called before root is given up.
        public TakeOver ask(Settings settings) throws IOException, StartException {
            if (!takeOver) return OF_NOBODY;
            Optional<Predecessor> there = Predecessor.ask(
                    controlSocket(settings), ProgramVersion.current().toString());
            if (there.isEmpty()) {
                say("no Carrel process is using " + settings.stateDirectory() + "; starting normally");
                return OF_NOBODY;
            }
            boolean root = Privileges.isRoot();
            if (root != (there.get().uid() == 0))
                throw new StartException(
                        root
                                ? "the running Carrel was not started as root; run this command as the user who started it"
                                : "the running Carrel was started as root; run this command as root too");
            say("preparing to replace process " + there.get().pid() + " (version "
                    + there.get().version() + ")");
            return new TakeOver(there);
        }

        /// This program, as one that comes after it must know it.
        public Me me() throws IOException {
            Map<String, String> settings = new TreeMap<>(System.getenv());
            settings.keySet().removeIf(name -> !SETTING.matcher(name).matches());
            return new Me(
                    ProcessHandle.current().pid(),
                    Privileges.isRoot() ? 0 : Privileges.uid(),
                    ProgramVersion.current().toString(),
                    words(
                            spec == null
                                    ? List.of()
                                    : spec.root().commandLine().getParseResult().originalArgs()),
                    Path.of("").toAbsolutePath().toString(),
                    settings);
        }

        /// Without passwords, which a process that takes over needs no more, and without the wanted itself.
        static List<String> words(List<String> given) {
            List<String> words = new ArrayList<>();
            for (int i = 0; i < given.size(); i++) {
                String word = given.get(i);
                if (word.equals("--password")) i++;
                else if (!word.startsWith("--password=") && !word.equals("--take-over")) words.add(word);
            }
            return words;
        }
    }

    static Path controlSocket(Settings settings) {
        return Launchers.agentDirectory(settings).resolve("control.sock");
    }

    public boolean isReal() {
        return predecessor.isPresent();
    }

    public List<Listening> listeners() {
        return predecessor.map(Predecessor::listeners).orElse(List.of());
    }

    /// Everything is prepared: gets what the predecessor has. A predecessor that dies over it leaves its place free.
    void receive() throws IOException, StartException {
        if (predecessor.isEmpty()) return;
        say("ready; taking over the connections");
        try {
            busy = predecessor.get().receive(handedConnections);
        } catch (Predecessor.RefusedException refused) {
            drop();
            throw new StartException("process " + predecessor.get().pid()
                    + " refused to hand over its connections and keeps running: " + refused.getMessage());
        } catch (EOFException died) {
            say("process " + predecessor.get().pid() + " exited during the handover; starting normally");
        } catch (IOException broken) {
            drop();
            throw broken;
        }
    }

    private void drop() {
        handedConnections.forEach(HandedConnection::drop);
        handedConnections.clear();
    }

    /// The place is ours: everything that came is taken up, and what comes later.
    void begin(Server server) throws IOException, InterruptedException {
        if (predecessor.isEmpty()) return;
        Predecessor before = predecessor.get();
        before.took();
        server.accept();
        handedConnections.forEach(server.gateway()::adopt);
        log.info(
                "took over the connections of the previous process predecessor={} connections={} busy={}",
                before.pid(),
                handedConnections.size(),
                busy);
        say(ProcessHandle.current().pid() + " took over from " + before.pid()
                + (busy == 0 ? "" : "; process " + before.pid() + " is finishing " + busy + " requests"));
        handedConnections.clear();
        before.inheritOutputs();
        RetiredSessions staying = new RetiredSessions(server.agent());
        Thread.ofPlatform()
                .daemon()
                .name("predecessor")
                .start(() -> before.follow(server.gateway()::adopt, staying::uses));
    }

    public static void say(String line) {
        System.out.println("carrel: " + line);
    }
}
