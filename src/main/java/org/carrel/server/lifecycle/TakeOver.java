package org.carrel.server.lifecycle;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.ProgramVersion;
import org.carrel.base.Threads;
import org.carrel.config.Settings;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.restart.Predecessor;
import org.carrel.server.Server;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.StateDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The new process's part of a hot restart. In a normal start, there is no previous process and the methods do nothing.
public final class TakeOver {
    private static final Logger log = LoggerFactory.getLogger(TakeOver.class);
    private static final TakeOver NONE = new TakeOver(Optional.empty());
    private static final String READY = "ready; taking over the connections";
    private static final String STARTING_NORMALLY = "; starting normally";

    private final Optional<Predecessor> predecessor;
    private final List<HandedConnection> handedConnections = new ArrayList<>();
    private int busy;

    private TakeOver(Optional<Predecessor> predecessor) {
        this.predecessor = predecessor;
    }

    /// The `--take-over` option of the commands that start Carrel. This class also records the command-line
    /// arguments, so that a later upgrade can start the next process with them.
    public static final class Options {
        @Spec(Spec.Target.MIXEE)
        private @Nullable CommandSpec spec;

        @Option(
                names = "--take-over",
                description = "Replace the Carrel process that uses this state directory, as `carrel upgrade` does.")
        private boolean takeOver;

        /// If `--take-over` was given, asks the Carrel process that is already running for a handover. Call
        /// this method before root privileges are dropped.
        public TakeOver request(Settings settings) throws IOException, StartException {
            if (!takeOver) return NONE;
            Optional<Predecessor> running = Predecessor.requestHandover(
                    controlSocket(settings), ProgramVersion.current().toString());
            if (running.isEmpty()) {
                print("no Carrel process is using " + settings.stateDirectory() + STARTING_NORMALLY);
                return NONE;
            }
            boolean root = Privileges.isRoot();
            if (root != (running.get().uid() == 0))
                throw new StartException(
                        root
                                ? "the running Carrel was not started as root; run this command as the user who started it"
                                : "the running Carrel was started as root; run this command as root too");
            print("preparing to replace process " + running.get().pid() + " (version "
                    + running.get().version() + ")");
            return new TakeOver(running);
        }

        /// Returns the details that a successor needs in order to replace this process, such as the arguments
        /// and the environment.
        public Me describeProcess() throws IOException {
            return new Me(
                    ProcessHandle.current().pid(),
                    Privileges.isRoot() ? 0 : Privileges.uid(),
                    ProgramVersion.current().toString(),
                    successorArguments(
                            spec == null
                                    ? List.of()
                                    : spec.root().commandLine().getParseResult().originalArgs()),
                    Path.of("").toAbsolutePath().toString(),
                    SuccessorEnvironment.settingsIn(System.getenv()));
        }

        /// Returns the arguments without `--take-over` and without passwords, which the next process does not
        /// need.
        static List<String> successorArguments(List<String> given) {
            List<String> arguments = new ArrayList<>();
            for (int i = 0; i < given.size(); i++) {
                String argument = given.get(i);
                if (argument.equals("--password")) i++;
                else if (!argument.startsWith("--password=") && !argument.equals("--take-over"))
                    arguments.add(argument);
            }
            return arguments;
        }
    }

    static Path controlSocket(Settings settings) {
        return StateDirectory.AGENT.in(settings).resolve("control.sock");
    }

    public boolean hasPredecessor() {
        return predecessor.isPresent();
    }

    public List<ListeningSocket> listeners() {
        return predecessor.map(Predecessor::listeners).orElse(List.of());
    }

    /// Receives the old process's connections. Call this method when the new process is ready. If the old process
    /// dies during the transfer, the new process starts normally.
    void receive() throws IOException, StartException {
        if (predecessor.isEmpty()) return;
        print(READY);
        try {
            busy = predecessor.get().receive(handedConnections);
        } catch (Predecessor.RefusedException refused) {
            throw giveUp(refused);
        } catch (EOFException died) {
            print("process " + predecessor.get().pid() + " exited during the handover; starting normally");
        } catch (IOException broken) {
            drop();
            throw broken;
        }
    }

    private StartException giveUp(Predecessor.RefusedException refused) {
        drop();
        return new StartException("process " + predecessor.orElseThrow().pid()
                + " refused to hand over its connections and keeps running: " + refused.getMessage());
    }

    private void drop() {
        handedConnections.forEach(HandedConnection::drop);
        handedConnections.clear();
    }

    /// Completes the takeover by serving the received connections and any that are handed over later.
    void complete(Server server) throws IOException, StartException, InterruptedException {
        if (predecessor.isEmpty()) return;
        Predecessor before = predecessor.get();
        try {
            before.confirmTakeover();
        } catch (Predecessor.RefusedException refused) {
            server.closeForHandoff();
            throw giveUp(refused);
        }
        // `carrel upgrade` discards the log lines that this process has written so far.
        Optional<String> fallback =
                server.revisionFailure().map(reason -> "this node uses earlier settings, because it " + reason);
        fallback.ifPresent(TakeOver::print);
        server.accept();
        handedConnections.forEach(server.gateway()::adopt);
        log.info(
                "took over the connections of the previous process predecessor={} connections={} busy={}",
                before.pid(),
                handedConnections.size(),
                busy);
        print(ProcessHandle.current().pid() + " took over from " + before.pid()
                + (busy == 0 ? "" : "; process " + before.pid() + " is finishing " + busy + " requests"));
        handedConnections.clear();
        before.inheritOutputs();
        fallback.ifPresent(log::error);
        PredecessorSessionLeases staying = PredecessorSessionLeases.attachTo(server);
        Threads.startDaemon("predecessor", () -> before.receiveRemaining(server.gateway()::adopt, staying::update));
    }

    /// Returns whether a process that has printed this line may be serving clients.
    public static boolean endsPreparation(String line) {
        return line.contains(READY) || line.contains(STARTING_NORMALLY);
    }

    public static void print(String line) {
        System.out.println("carrel: " + line);
    }
}
