package org.carrel.tools.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.auth.file.PasswordHash;
import org.carrel.base.BackgroundTask;
import org.carrel.base.file.TextFile;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.logging.Logging;
import org.carrel.config.Configuration;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.server.FeatureSet;
import org.carrel.server.KindRegistry;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.RootPreloader;
import org.carrel.server.host.CarrelInstallation;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.lifecycle.ServerProcess;
import org.carrel.server.lifecycle.StartException;
import org.carrel.server.lifecycle.StartupChecks;
import org.carrel.server.lifecycle.TakeOver;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel demo`, which runs one or more nodes with generated settings.
@Command(
        name = "demo",
        description = {
            "Run a demo of Carrel on this machine, with real apps and sample users.",
            "The demo installs JupyterLab if it is missing. As root, it also installs R, Shiny, rsync and nftables"
                    + " with apt. Press Ctrl-C to stop the demo and its sessions."
        },
        footer = {"", "Example:", "  carrel demo --port 8080 --password open-sesame"})
public final class DemoCommand implements Callable<Integer> {
    /// The minimum interval at which `--kill-us` kills Carrel. The interval leaves time to restart Carrel and
    /// inspect its sessions.
    private static final int MIN_KILL_INTERVAL_SECONDS = 3;

    private static final int MAX_KILL_INTERVAL_SECONDS = 3600;
    private static final int DEFAULT_NODES = 3;
    private static final long MIN_CLUSTER_MEMORY_BYTES = 3L << 29;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "8080",
            description = "Port to listen on. The demo listens only on localhost (default: ${DEFAULT-VALUE}).")
    private int port;

    @Option(
            names = "--password",
            paramLabel = "P",
            description = "Password for all demo accounts (default: four random words, printed at"
                    + " startup). Use `-` to read the password from standard input.")
    private @Nullable String password;

    @Option(
            names = "--no-install",
            description = "Do not install any packages. Without R, the demo still offers its built-in app.")
    private boolean noInstall;

    @Option(
            names = "--no-samples",
            description = "Do not add the sample report, API and course, or the card with things to try.")
    private boolean noSamples;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            description = "Directory for the demo's data and logs (default: the standard state directory).")
    private @Nullable Path state;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of cluster nodes to run on this machine, from"
                    + " 1 to 5 (default: 3 as root with at least 1.5 GiB of memory, otherwise 1).")
    private @Nullable Integer nodes;

    @Option(
            names = "--node",
            paramLabel = "I",
            hidden = true,
            description = "Run as an additional node of the demo. The value is the node number (2 or higher).")
    private int node = 1;

    @Option(
            names = "--sessions",
            paramLabel = "N",
            description = "Maximum number of concurrent sessions on each node (default: 100).")
    private @Nullable Integer sessions;

    @Option(
            names = "--rserve-port",
            paramLabel = "PORT",
            description = "Port on localhost for Rserve clients (default: 6311). Use 0 to"
                    + " disable Rserve. The R package Rserve must be installed.")
    private @Nullable Integer rservePort;

    @Option(
            names = "--kill-us",
            paramLabel = "SECONDS",
            arity = "0..1",
            fallbackValue = "10",
            description = "Test crash recovery by repeatedly killing Carrel with SIGKILL. The value is"
                    + " the number of seconds between kills (default: ${FALLBACK-VALUE}). The demo"
                    + " restarts Carrel each time and reports which sessions survived.")
    private @Nullable Integer killIntervalSeconds;

    @Option(
            names = {"-v", "--verbose"},
            description = "Print the first node's log instead of writing it to a file.")
    private boolean verbose;

    @Mixin
    private TakeOver.Options takeOverOptions = new TakeOver.Options();

    /// The log file, or empty while the log is written to the terminal.
    private Optional<Path> log = Optional.empty();

    private final FeatureSet features;
    private final Runnable warmUp;

    /// @param warmUp warms up the JVM before this process takes over from another one
    public DemoCommand(FeatureSet features, Runnable warmUp) {
        this.features = features;
        this.warmUp = warmUp;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        try {
            if ("-".equals(password)) password = readPassword();
            return killIntervalSeconds == null ? demo() : runCrashTest(killIntervalSeconds);
        } catch (StartException failed) {
            throw log.isPresent() ? StartException.of(failed, log.get()) : failed;
        } catch (IOException | RuntimeException failed) {
            throw log.isPresent() ? StartException.of(failed, log.get()) : StartException.of(failed);
        }
    }

    private int demo() throws IOException, StartException, InterruptedException {
        String secret = password == null ? DemoSettings.newPassword() : password;
        DemoNode me;
        DemoRserve rserve;
        try {
            rserve = DemoRserve.of(Optional.ofNullable(rservePort));
            me = new DemoNode(node, nodes == null ? defaultNodes() : nodes);
        } catch (IllegalArgumentException invalid) {
            return usageError(String.valueOf(invalid.getMessage()));
        }
        BackgroundTask<PasswordHash> hash =
                BackgroundTask.start("password-hash", () -> DemoUsers.hashOf(secret, DemoSettings.usersFile(paths())));
        DemoSoftware software = software();
        software.install();
        Optional<RootPreloader> ahead = RootPreloader.start();
        KindRegistry kinds = features.kinds(Privileges.isRoot());
        MachineSize machine = MachineSize.detect();
        DemoSettings demo;
        try {
            demo = DemoSettings.of(me, port, Optional.of(secret), paths(), machine, true)
                    .withFeatures(features.schema(), me);
        } catch (IllegalArgumentException invalid) {
            return usageError(String.valueOf(invalid.getMessage()));
        }
        TakeOver from = takeOverOptions.request(demo.settings());
        StartupChecks.run(
                demo.settings(), new StartupChecks.OptionHints("--state DIR", "--port PORT"), from.listeners());
        boolean startsDemo = me.isFirst() && !from.hasPredecessor();
        if (startsDemo)
            print("starting the demo with " + me.nodeCount() + (me.nodeCount() == 1 ? " node" : " nodes") + " …");
        if (me.isFirst() && !verbose) {
            Path file = DemoNodes.logFile(stateOf(me));
            Logging.redirectToFile(file);
            log = Optional.of(file);
        }
        if (startsDemo) rserve = rserve.checkPort(DemoCommand::print);
        demo = rserve.applyTo(demo, me);
        if (rserve.requested() && me.isFirst()) rserveProblem(demo, kinds).ifPresent(DemoCommand::print);
        demo = new DemoSettings(adjustSettings(software.applyTo(demo).settings(), kinds), demo.password());
        List<App> apps = demo.settings().catalog().apps();
        if (startsDemo) software.describeMissing(apps).forEach(DemoCommand::print);
        Optional<Path> home = CarrelInstallation.home();
        if (home.isPresent() && me.isFirst()) demo.copyApps(home.get().resolve("demo/apps"));
        DemoNodes others = new DemoNodes(
                startsDemo ? me.others() : List.of(), port, sharedArguments(me, rserve), secret, this::stateOf);
        Configuration configuration = demo.configuration(features.schema(), machine);
        Path uids = PrivilegedStartup.uids(stateOf(DemoNode.STANDALONE));
        Optional<DemoSamples> samples = home.filter(_ -> startsDemo && !noSamples)
                .map(it -> new DemoSamples(
                        it.resolve("demo/samples"),
                        apps,
                        software.hasRKernel(),
                        SystemPackages.machine(_ -> {}),
                        !noInstall,
                        DemoCommand::print));
        Optional<DemoCard> card = me.isFirst() && !noSamples
                ? Optional.of(
                        new DemoCard(me, others, SystemPackages.machine(_ -> {}).has("rsync")))
                : Optional.empty();
        DemoLifecycle lifecycle =
                new DemoLifecycle(demo, me, rserve, hash, from.hasPredecessor(), others, uids, log, samples, card);
        FeatureSet withCard = card.map(features::with).orElse(features);
        return new ServerProcess(withCard, ahead, demo.settings(), configuration, kinds, lifecycle)
                .run(takeOverOptions.describeProcess(), from, warmUp);
    }

    /// Runs the demo in `--kill-us` mode.
    /// @param seconds the interval between kills
    private int runCrashTest(int seconds) throws IOException, StartException, InterruptedException {
        if (seconds < MIN_KILL_INTERVAL_SECONDS || seconds > MAX_KILL_INTERVAL_SECONDS)
            return usageError("--kill-us must be between " + MIN_KILL_INTERVAL_SECONDS + " and "
                    + MAX_KILL_INTERVAL_SECONDS + " seconds");
        if (port == 0) return usageError("--kill-us requires a fixed port; set one with --port");
        String secret = password == null ? DemoSettings.newPassword() : password;
        List<String> arguments = new ArrayList<>(List.of("demo", "--nodes", "1", "--port", Integer.toString(port)));
        // Each kill would interrupt the builds of the samples.
        arguments.add("--no-samples");
        // An installation would count as downtime, and a failed one would be repeated after each kill.
        software().install();
        arguments.add("--no-install");
        if (verbose) arguments.add("--verbose");
        if (rservePort != null) arguments.addAll(List.of("--rserve-port", rservePort.toString()));
        if (state != null) arguments.addAll(List.of("--state", state.toString()));
        if (sessions != null) arguments.addAll(List.of("--sessions", sessions.toString()));
        Path own = paths().demo("n1").state();
        Files.createDirectories(own);
        ServerAddress address = new ServerAddress.Web(false, "localhost", port);
        Duration interval = Duration.ofSeconds(seconds);
        return new CrashRecoveryDemo(arguments, address, secret, interval, own.resolve("kill-us.log")).run();
    }

    /// Returns the default number of nodes: three for root, and otherwise one. Several nodes need a cluster key,
    /// and only root can hide that key from sessions. On a small machine, they would leave no memory for sessions.
    private static int defaultNodes() throws IOException {
        return Privileges.isRoot() && MachineSize.detect().memoryBytes() >= MIN_CLUSTER_MEMORY_BYTES
                ? DEFAULT_NODES
                : 1;
    }

    /// Returns the command-line arguments shared by all nodes of this demo.
    private List<String> sharedArguments(DemoNode me, DemoRserve rserve) {
        List<String> arguments =
                new ArrayList<>(List.of("demo", "--no-install", "--nodes", Integer.toString(me.nodeCount())));
        arguments.addAll(rserve.arguments());
        if (state != null) arguments.addAll(List.of("--state", state.toString()));
        if (sessions != null) arguments.addAll(List.of("--sessions", sessions.toString()));
        return arguments;
    }

    private DemoSoftware software() {
        return DemoSoftware.ofThisMachine(paths(), !noInstall, DemoCommand::print);
    }

    private Path stateOf(DemoNode node) {
        return paths().demo(node.name()).state();
    }

    private static String readPassword() throws IOException, StartException {
        return TextFile.line(System.in)
                .orElseThrow(() -> new StartException(
                        "`--password -` reads the password from standard input, but standard input is empty"));
    }

    private DefaultPaths paths() {
        if (state == null) return DefaultPaths.forCurrentUser();
        Path own = state.toAbsolutePath().normalize();
        return new DefaultPaths(own, own, own.resolve("r"));
    }

    private Settings adjustSettings(Settings defaults, KindRegistry kinds) throws IOException {
        Settings adjusted = withRunnableApps(defaults, kinds);
        return sessions == null ? adjusted : adjusted.withMaxSessions(sessions);
    }

    /// Returns the settings with only the apps that can run on this machine, and fills in the command of the
    /// built-in app.
    public static Settings withRunnableApps(Settings defaults, KindRegistry kinds) throws IOException {
        List<String> hello =
                CarrelInstallation.helloCommand(defaults.stateDirectory().resolve("program"));
        List<App> apps = defaults.catalog().apps().stream()
                .map(app -> app.command().contains("{carrel}") ? withProgram(app, hello) : app)
                .filter(app -> kinds.findProblem(app).isEmpty())
                .toList();
        return defaults.withApps(apps);
    }

    private static App withProgram(App app, List<String> program) {
        List<String> command = new ArrayList<>(program);
        command.addAll(app.command().subList(2, app.command().size()));
        return app.withCommand(command);
    }

    private static Optional<String> rserveProblem(DemoSettings demo, KindRegistry kinds) {
        return demo.rserve().flatMap(kinds::findProblem).map(reason -> reason + ". The demo continues without Rserve");
    }

    private static int usageError(String reason) {
        System.err.println("carrel: " + reason);
        return 2;
    }

    static void print(String line) {
        System.out.println("carrel: " + line);
    }
}
