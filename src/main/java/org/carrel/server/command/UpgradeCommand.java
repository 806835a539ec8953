package org.carrel.server.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.carrel.base.ProgramVersion;
import org.carrel.base.child.ChildProgram;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.DefaultPaths;
import org.carrel.config.StateLocation;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.gateway.restart.Predecessor;
import org.carrel.server.FeatureSet;
import org.carrel.server.host.CarrelInstallation;
import org.carrel.server.host.Privileges;
import org.carrel.server.lifecycle.StartException;
import org.carrel.server.lifecycle.SuccessorEnvironment;
import org.carrel.server.lifecycle.TakeOver;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel upgrade`, which starts a new process that takes over from the running one.
@Command(
        name = "upgrade",
        description = {
            "Replace the running Carrel process with this version, without disconnecting users.",
            "The old process hands over its ports and connections, finishes the requests in"
                    + " progress, and exits. If the new process cannot start, the old process keeps running."
        },
        footer = {"", "Example:", "  carrel upgrade --config /etc/carrel/carrel.yaml"})
public final class UpgradeCommand implements Callable<Integer> {
    private static final int MAX_TAIL_LINES = 40;
    private static final int KILLED_STATUS = 128 + 9;
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    @Option(names = "--config", paramLabel = "FILE", description = "Settings file of the running Carrel server.")
    private @Nullable Path config;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            description = "State directory of the running Carrel server or demo. Use this option instead of --config.")
    private @Nullable Path state;

    private final FeatureSet features;

    public UpgradeCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        try {
            for (Path socket : controlSockets()) {
                Optional<Me> running = Predecessor.describe(socket);
                if (running.isPresent()) return upgrade(running.get());
            }
        } catch (IOException | RuntimeException failed) {
            throw StartException.of(failed);
        }
        throw new StartException(
                "no running Carrel was found (checked " + describeSockets() + "). " + notFoundAdvice());
    }

    String notFoundAdvice() {
        if (state == null
                && features.configuration(Optional.ofNullable(config)).load() instanceof Loaded.Unusable(var report))
            return "The state directory is unknown, because the settings could not be loaded."
                    + " Fix these errors, or use --state DIR:\n"
                    + report.pretty().stripTrailing();
        return "Specify its location with --config FILE or --state DIR, or start Carrel with `carrel up`";
    }

    private List<Path> controlSockets() {
        return stateDirectories().stream()
                .map(one -> one.resolve("agent").resolve("control.sock"))
                .toList();
    }

    private List<Path> stateDirectories() {
        List<Path> states = new ArrayList<>();
        if (state != null) {
            Path given = state.toAbsolutePath().normalize();
            states.add(given);
            states.add(new DefaultPaths(given, given, given).demo("n1").state());
        } else {
            states.add(configuredStateDirectory());
            if (config == null)
                states.add(DefaultPaths.forCurrentUser().demo("n1").state());
        }
        return states;
    }

    /// Returns the paths of the Unix sockets on which the configured server and the demo listen when they are
    /// running. Requests through these sockets need no token.
    public static List<Path> localSockets() {
        DefaultPaths defaults = DefaultPaths.forCurrentUser();
        Path state = StateLocation.find(
                System.getenv(),
                defaults,
                file -> System.err.println("Warning: could not read " + file
                        + ", so this command may not find the server. For details, run: carrel check"));
        return Stream.of(state, defaults.demo("n1").state())
                .map(one -> one.resolve("agent").resolve("local.sock"))
                .toList();
    }

    private String describeSockets() {
        return String.join(", ", controlSockets().stream().map(Path::toString).toList());
    }

    private Path configuredStateDirectory() {

        Configuration configuration = features.configuration(Optional.ofNullable(config));
        return configuration.load() instanceof Loaded.Usable(var settings, var _)
                ? settings.stateDirectory()
                : DefaultPaths.forCurrentUser().state();
    }

    private static int upgrade(Me running) throws IOException, StartException, InterruptedException {
        int uid = Privileges.uid();
        if (uid != running.uid())
            throw new StartException("Carrel (process " + running.pid() + ") was started by uid " + running.uid()
                    + "; run the upgrade as that user, not as uid " + uid);
        TakeOver.print("process " + running.pid() + " is running version " + running.version() + "; starting version "
                + ProgramVersion.current());
        return awaitSuccessor(start(running), running);
    }

    static int awaitSuccessor(Process started, Me running) throws IOException, StartException, InterruptedException {
        Deque<String> last = new ArrayDeque<>();
        try (BufferedReader lines = started.inputReader(StandardCharsets.UTF_8);
                PreparationWatch watch = new PreparationWatch(started.toHandle())) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                watch.accept(line);
                if (line.startsWith("carrel: ")) System.out.println(line);
                if (line.contains(" took over from ")) return 0;
                if (line.strip().startsWith("Carrel is at ")) {
                    reportNormalStart(started, running);
                    return 0;
                }
                last.addLast(line);
                if (last.size() > MAX_TAIL_LINES) last.removeFirst();
            }
        }
        int status = started.waitFor();
        for (String line : last) if (!line.startsWith("carrel: ")) System.err.println(line);
        if (status == KILLED_STATUS)
            System.err.println(
                    "carrel: the new process was killed. If it timed out without making progress,"
                            + " Carrel's log or the output above says so. Otherwise, check whether the machine ran out of memory");
        throw new StartException("the new process exited with status " + status + "; the old process "
                + (ProcessHandle.of(running.pid()).isPresent()
                        ? running.pid() + " is still running"
                        : running.pid() + " has also exited. Start Carrel again with: carrel "
                                + String.join(" ", running.words())));
    }

    private static void reportNormalStart(Process started, Me running) {
        // The service scripts read the new pid from this line.
        TakeOver.print(started.pid() + " took over from " + running.pid() + ", which had already exited");
        TakeOver.print("warning: the new process could not inherit the old process's output, so its log is discarded."
                + " Stop and start Carrel to get a log again");
    }

    /// Starts the new process in its own Unix session, so that it keeps running after this terminal closes.
    private static Process start(Me running) throws IOException {
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(SETSID)) command.add(SETSID.toString());
        command.addAll(CarrelInstallation.command());
        command.addAll(running.words());
        command.add("--take-over");
        return ChildProgram.of(command)
                .directory(Path.of(running.directory()))
                .environment(all -> SuccessorEnvironment.apply(all, running.environment(), running.version()))
                .mergeErrors()
                .start();
    }
}
