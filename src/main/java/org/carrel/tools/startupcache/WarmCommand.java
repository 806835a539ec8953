package org.carrel.tools.startupcache;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenRequest;
import org.carrel.auth.file.PasswordHash;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.FileModes;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.ClusterSettings;
import org.carrel.config.Configuration;
import org.carrel.config.DefaultPaths;
import org.carrel.config.DockerSettings;
import org.carrel.config.MachineSize;
import org.carrel.config.Settings;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.session.End;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.StarterTraining;
import org.carrel.server.FeatureSet;
import org.carrel.server.KindRegistry;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.Server;
import org.carrel.server.host.NativeLibraries;
import org.carrel.tools.demo.DemoCommand;
import org.carrel.tools.demo.DemoNode;
import org.carrel.tools.demo.DemoSettings;
import org.carrel.tools.demo.DemoUsers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Performs the training run that builds the JVM's ahead-of-time (AOT) cache (JEP 514). The run starts the same
/// components as `carrel demo`, in a temporary directory and on a free loopback port. It then executes some commands
/// and requests, and cleans up.
///
/// With `--base`, the command runs [BaseTraining] instead, for the first of the cache's two layers.
///
/// The run uses a single UID and executes no code that requires root. The privileged starter has its own cache and
/// training run.
///
/// If the run fails, the command prints the error and still succeeds, because a partial cache is better than none.
@Command(name = "warm", hidden = true)
public final class WarmCommand implements Callable<Integer> {
    /// Every local user can connect to a training server, and its sessions run as this process's user, often root.
    private static final String PASSWORD = RandomBytes.hex(16);

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);
    /// The `carrel` script sends SIGKILL ten seconds after SIGTERM.
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(8);

    private static final End END = new End.Stopped("the end of the training run");
    private static final int MEMBER_TRIES = 150;
    /// The loopback addresses of the two training nodes, chosen to avoid conflicts with other Carrel processes.
    private static final List<InetAddress> TRAINING_ADDRESSES =
            List.of(InetAddress.ofLiteral("127.117.97.114"), InetAddress.ofLiteral("127.117.97.115"));

    private final FeatureSet features;
    private final List<Subcommand> commands;
    private final CountDownLatch finished = new CountDownLatch(1);
    /// The training servers that may have sessions.
    private volatile List<Server> servers = List.of();

    @Option(
            names = "--starter",
            paramLabel = "FILE",
            description = "Create the Java startup cache for the helper process that starts sessions, instead of"
                    + " for the server.")
    private @Nullable Path starter;

    @Option(names = "--base", description = "Run only the code that every node runs when it starts.")
    private boolean baseOnly;

    /// @param commands the program's subcommands other than the client commands
    public WarmCommand(FeatureSet features, List<Subcommand> commands) {
        this.features = features;
        this.commands = commands;
    }

    @Override
    public Integer call() throws IOException {
        NativeLibraries.selectDirectory();
        return run(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /// Performs the training run.
    /// @param parent the parent of the temporary directory. The path must be short, because Unix sockets are
    ///     created under it
    int run(Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, "cw", FileModes.of("rwx--x--x"));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUpAfterSignal(directory)));
        try {
            if (starter != null) StarterTraining.run(directory, starter);
            else if (baseOnly) BaseTraining.run(features, directory);
            else trainCluster(directory);
        } catch (LaunchException | IOException | InterruptedException | RuntimeException failed) {
            System.err.println(
                    "carrel: could not complete the trial run that builds the Java startup cache: " + failed);
        } finally {
            delete(directory);
            finished.countDown();
        }
        return 0;
    }

    /// The `carrel` script ends a slow run with SIGTERM, and sessions would outlive their server.
    private void cleanUpAfterSignal(Path directory) {
        if (Files.notExists(directory)) return;
        try {
            for (Server server : servers) server.agent().stopAll(END, Duration.ZERO);
            // Without sessions, the run ends early and deletes the directory after its servers have stopped writing.
            if (!finished.await(CLEANUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) delete(directory);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            System.err.println("carrel: could not remove the trial run in " + directory + ": " + failed);
        }
    }

    /// Warms up this JVM before it takes over in a hot restart, so that it is not slow in its first minute. The
    /// method starts a server in a temporary directory, requests a few pages, and stops the server. Failures are
    /// harmless.
    public static void warmUp(FeatureSet features) {
        try {
            Path directory = Files.createTempDirectory("cw", FileModes.PRIVATE_DIRECTORY);
            try {
                withServer(features, directory, DemoNode.STANDALONE, Optional.empty(), BaseTraining::fetchPages);
            } finally {
                delete(directory);
            }
        } catch (IOException | InterruptedException | RuntimeException failed) {
            System.err.println("carrel: the upgrade continues, although its warm-up had an error: " + failed);
        }
    }

    interface ServerAction {
        void run(Server server) throws IOException, InterruptedException;
    }

    /// Runs a two-node cluster, so that the training also covers communication between nodes.
    private void trainCluster(Path directory) throws IOException, InterruptedException {
        RootOnlyClasses.load();
        Path keyDirectory = directory.resolve("key");
        ClusterKey.create(keyDirectory, new ClusterName("warm"), Instant.now());
        Optional<ClusterKey> key = Optional.of(ClusterKey.open(keyDirectory));
        withServer(features, directory.resolve("a"), new DemoNode(1, 2), key, first -> {
            try {
                withServer(features, directory.resolve("b"), new DemoNode(2, 2), key, second -> {
                    servers = List.of(first, second);
                    try {
                        awaitMember(first);
                        awaitMember(second);
                        exercise(first, directory);
                    } finally {
                        second.agent().stopAll(END, SHUTDOWN_TIMEOUT);
                        servers = List.of(first);
                    }
                });
            } finally {
                first.agent().stopAll(END, SHUTDOWN_TIMEOUT);
                servers = List.of();
            }
        });
    }

    private static void awaitMember(Server server) throws InterruptedException {
        for (int tries = 0; !server.isMember() && tries < MEMBER_TRIES; tries++) TimeUnit.MILLISECONDS.sleep(100);
    }

    static void withServer(
            FeatureSet features, Path directory, DemoNode node, Optional<ClusterKey> key, ServerAction action)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        KindRegistry kinds = features.kinds(false);
        MachineSize machineSize = MachineSize.detect();
        DefaultPaths defaultPaths = new DefaultPaths(directory, directory, directory.resolve("r"));
        DemoSettings defaults = DemoSettings.of(node, 0, Optional.of(PASSWORD), defaultPaths, machineSize, false)
                .withFeatures(features.schema(), node);
        // A trial run must not contact the machine's container engine.
        DockerSettings noEngine = new DockerSettings(directory.resolve("none.sock"), List.of(), Optional.empty());
        Settings settings = withTrainingAddresses(
                DemoCommand.withRunnableApps(defaults.settings().withDocker(noEngine), kinds), node);
        DemoSettings demo = new DemoSettings(settings, defaults.password());
        DemoUsers.write(demo, PasswordHash.of(PASSWORD), List.of());
        Configuration configuration = demo.configuration(features.schema(), machineSize);
        try (PrivilegedStartup oneUid = PrivilegedStartup.ofOneUid(settings);
                Server server = new Server(features, settings, configuration, kinds, oneUid, key, List.of())) {
            server.gateway().accept();
            action.run(server);
        }
    }

    private static Settings withTrainingAddresses(Settings settings, DemoNode node) {
        ClusterSettings defaults = settings.cluster();
        List<Candidate> all = TRAINING_ADDRESSES.stream()
                .map(address -> new Candidate(address.getHostAddress(), defaults.peerPort()))
                .toList();
        return settings.withCluster(new ClusterSettings(
                defaults.name(),
                defaults.key(),
                Optional.of(TRAINING_ADDRESSES.get(node.number() - 1)),
                defaults.peerPort(),
                defaults.port(),
                all,
                Optional.empty(),
                ClusterSettings.Mdns.OFF,
                defaults.strategy()));
    }

    private void exercise(Server server, Path directory) throws IOException {
        ServerAddress address = ServerAddress.parse(server.portalAddress());
        ApiClient ada = ApiClient.withPassword(address, "ada", PASSWORD.toCharArray());
        String token = ada.post(ApiProtocol.TOKENS, new TokenRequest(null, null, null), TokenAnswer.class)
                .token();
        TrainingClient trainingClient = new TrainingClient(server.port(), token);
        for (String page : List.of("/", "/sign-in", "/health/ready", "/metrics", ApiProtocol.APPS))
            trainingClient.fetchPage(page);
        runCommands(
                Map.of("CARREL_URL", address.text(), "CARREL_TOKEN", token),
                directory,
                List.of(
                        List.of("apps"),
                        List.of("start", "hello"),
                        List.of("start", "hello", "--name", "far", "--on", "n2"),
                        List.of("nodes"),
                        List.of("sessions")));
        for (SessionInfo session : ApiClient.withToken(address, token).list(ApiProtocol.SESSIONS, SessionInfo.class))
            trainingClient.exerciseSession(session.id());
    }

    /// Runs the commands and discards their output.
    private void runCommands(Map<String, String> variables, Path directory, List<List<String>> lines) {
        PrintStream discard = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        CommandEnvironment environment = new CommandEnvironment(
                discard,
                discard,
                variables,
                directory,
                false,
                InstantSource.system(),
                List::of,
                _ -> Optional.empty(),
                _ -> Optional.empty());
        for (List<String> arguments : lines)
            CarrelCommand.execute(environment, commands, arguments.toArray(new String[0]));
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
