package org.carrel.tools.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UserLines;
import org.carrel.base.Ahead;
import org.carrel.base.file.TextFile;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.logging.Logging;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.domain.session.End;
import org.carrel.server.KindRegistry;
import org.carrel.server.Launchers;
import org.carrel.server.Privileges;
import org.carrel.server.Program;
import org.carrel.server.RootAhead;
import org.carrel.server.Server;
import org.carrel.server.ServerProcess;
import org.carrel.server.StartException;
import org.carrel.server.StartupChecks;
import org.carrel.server.TakeOver;
import org.carrel.tools.startupcache.WarmCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "demo",
        description = {
            "Run a demo of Carrel on this machine, with real apps and sample users.",
            "If R or Shiny is missing, the demo installs it (this requires root"
                    + " and apt). Press Ctrl-C to stop the demo and its sessions."
        },
        footer = {"", "Example:", "  carrel demo --port 8080 --password open-sesame"})
public final class DemoCommand implements Callable<Integer> {
    private static final Duration FAREWELL = Duration.ofSeconds(20);
    /// seconds between two kills: a start and a look must fit
    private static final int SHORTEST_LIFE = 3;

    private static final int LONGEST_LIFE = 3600;
    private static final int USUAL_NODES = 3;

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
            names = "--state",
            paramLabel = "DIR",
            description = "Directory for the demo's data and logs (default: the standard state directory).")
    private @Nullable Path state;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of cluster nodes to run on this machine, from"
                    + " 1 to 5 (default: 3 as root, otherwise 1).")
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
    private @Nullable Integer killUs;

    @Option(
            names = {"-v", "--verbose"},
            description = "Print the first node's log instead of writing it to a file.")
    private boolean verbose;

    @Mixin
    private TakeOver.Wish wanted = new TakeOver.Wish();

    /// The file that the log goes to, once it no longer goes to the terminal.
    private Optional<Path> log = Optional.empty();

    @Override
    public Integer call() throws StartException, InterruptedException {
        try {
            if ("-".equals(password)) password = firstLine();
            return killUs == null ? demo() : killing(killUs);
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
            me = new DemoNode(node, nodes == null ? usualNodes() : nodes);
        } catch (IllegalArgumentException unfit) {
            return misused(String.valueOf(unfit.getMessage()));
        }
        Ahead<PasswordHash> hash = Ahead.begin("password-hash", () -> hashOf(secret, DemoSettings.usersFile(places())));
        RInstall.Outcome r = new RInstall(RInstall.machine(DemoCommand::say), DemoCommand::say).ensure(!noInstall);
        if (r instanceof RInstall.Outcome.Missing(var sentence)) say(sentence);
        Optional<RootAhead> ahead = RootAhead.begin();
        KindRegistry plugIns = KindRegistry.ofThisMachine();
        MachineSize machine = MachineSize.here();
        DemoSettings demo;
        try {
            demo = DemoSettings.of(me, port, Optional.of(secret), places(), machine, true);
        } catch (IllegalArgumentException unfit) {
            return misused(String.valueOf(unfit.getMessage()));
        }
        TakeOver from = wanted.ask(demo.settings());
        StartupChecks.look(demo.settings(), new StartupChecks.Words("--state DIR", "--port PORT"), from.listeners());
        if (me.isFirst() && !from.isReal())
            say("starting the demo with " + me.of() + (me.of() == 1 ? " node" : " nodes") + " …");
        if (me.isFirst() && !verbose) {
            Path file = DemoNodes.output(stateOf(me));
            Logging.aside(file);
            log = Optional.of(file);
        }
        if (me.isFirst() && !from.isReal()) rserve = rserve.free(DemoCommand::say);
        demo = rserve.in(demo, me);
        if (rserve.asked() && me.isFirst()) rserveObstacle(demo, plugIns).ifPresent(DemoCommand::say);
        demo = new DemoSettings(fitted(demo.settings(), plugIns), demo.accounts(), demo.password());
        Optional<Path> home = Program.home();
        if (home.isPresent() && me.isFirst()) demo.copyApps(home.get().resolve("demo/apps"));
        DemoNodes others = new DemoNodes(
                me.isFirst() && !from.isReal() ? me.others() : List.of(),
                port,
                words(me, rserve),
                secret,
                this::stateOf);
        return new ServerProcess(
                        ahead,
                        demo.settings(),
                        demo.configuration(plugIns.traits(), machine),
                        plugIns,
                        new Demo(
                                demo,
                                me,
                                rserve,
                                hash,
                                from.isReal(),
                                others,
                                Launchers.uids(stateOf(DemoNode.ALONE)),
                                log))
                .until(wanted.me(), from, WarmCommand::rehearse);
    }

    /// @param seconds between two kills
    private int killing(int seconds) throws IOException, StartException, InterruptedException {
        if (seconds < SHORTEST_LIFE || seconds > LONGEST_LIFE)
            return misused("--kill-us must be between " + SHORTEST_LIFE + " and " + LONGEST_LIFE + " seconds");
        if (port == 0) return misused("--kill-us requires a fixed port; set one with --port");
        String known = password == null ? DemoSettings.newPassword() : password;
        List<String> words = new ArrayList<>(List.of("demo", "--nodes", "1", "--port", Integer.toString(port)));
        if (noInstall) words.add("--no-install");
        if (verbose) words.add("--verbose");
        if (rservePort != null) words.addAll(List.of("--rserve-port", rservePort.toString()));
        if (state != null) words.addAll(List.of("--state", state.toString()));
        if (sessions != null) words.addAll(List.of("--sessions", sessions.toString()));
        Path own = places().demo("n1").state();
        Files.createDirectories(own);
        return new KillUs(
                        words,
                        new ServerAddress.Web(false, "localhost", port),
                        known,
                        Duration.ofSeconds(seconds),
                        own.resolve("kill-us.log"))
                .run();
    }

    /// A cluster's key must be kept from its sessions, which takes root.
    private static int usualNodes() throws IOException {
        return Privileges.isRoot() ? USUAL_NODES : 1;
    }

    /// @return what all nodes of this demo are started with
    private List<String> words(DemoNode me, DemoRserve rserve) {
        List<String> words = new ArrayList<>(List.of("demo", "--no-install", "--nodes", Integer.toString(me.of())));
        words.addAll(rserve.words());
        if (state != null) words.addAll(List.of("--state", state.toString()));
        if (sessions != null) words.addAll(List.of("--sessions", sessions.toString()));
        return words;
    }

    private Path stateOf(DemoNode node) {
        return places().demo(node.name()).state();
    }

    private static String firstLine() throws IOException, StartException {
        return TextFile.line(System.in)
                .orElseThrow(() -> new StartException(
                        "`--password -` reads the password from standard input, but standard input is empty"));
    }

    private DefaultPaths places() {
        if (state == null) return DefaultPaths.here();
        Path own = state.toAbsolutePath().normalize();
        return new DefaultPaths(own, own, own.resolve("r"));
    }

    private Settings fitted(Settings usual, KindRegistry plugIns) throws IOException {
        Settings fitted = runnable(usual, plugIns);
        return sessions == null ? fitted : fitted.withSessions(sessions);
    }

    /// Only apps that can run here, the built-in one with its command.
    public static Settings runnable(Settings usual, KindRegistry plugIns) throws IOException {
        List<String> hello = Program.hello(usual.stateDirectory().resolve("program"));
        List<App> apps = usual.apps().stream()
                .map(app -> app.command().contains("{carrel}") ? withProgram(app, hello) : app)
                .filter(app -> plugIns.obstacle(app).isEmpty())
                .toList();
        return usual.withApps(apps);
    }

    private static App withProgram(App app, List<String> program) {
        List<String> command = new ArrayList<>(program);
        command.addAll(app.command().subList(2, app.command().size()));
        return app.withCommand(command);
    }

    private static Optional<String> rserveObstacle(DemoSettings demo, KindRegistry plugIns) {
        return demo.rserve().flatMap(plugIns::obstacle).map(why -> why + ". The demo continues without Rserve");
    }

    public static void writeUsers(DemoSettings demo, PasswordHash hash) throws IOException {
        List<String> lines = demo.accounts().stream()
                .map(account -> UserLines.line(account.user(), hash, account.groups()))
                .toList();
        Path file = demo.settings().usersFile();
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
        Files.write(file, lines, StandardCharsets.UTF_8);
    }

    /// The one of before while it holds the same password: another salt would sign everybody out.
    private static PasswordHash hashOf(String password, Path file) throws IOException {
        if (!Files.isReadable(file)) return PasswordHash.of(password);
        return UserLines.parse(Files.readString(file)).entries().values().stream()
                .map(UserLines.Entry::hash)
                .distinct()
                .filter(hash -> hash.holds(password))
                .findFirst()
                .orElseGet(() -> PasswordHash.of(password));
    }

    private static int misused(String why) {
        System.err.println("carrel: " + why);
        return 2;
    }

    private static void say(String line) {
        System.out.println("carrel: " + line);
    }

    /// The users file first, the address and the accounts at the beginning, the end of all sessions at the end.
    /// @param goesOn whoever is signed in stays so: the passwords are those of the one before
    /// @param uids of all nodes: they share this machine's users
    /// @param log where the log goes, when not to the terminal
    private record Demo(
            DemoSettings demo,
            DemoNode me,
            DemoRserve rserve,
            Ahead<PasswordHash> hash,
            boolean goesOn,
            DemoNodes others,
            Path uids,
            Optional<Path> log)
            implements ServerProcess.Manner {
        @Override
        public Path uids(Settings settings) {
            return uids;
        }

        @Override
        public void opening() throws IOException, InterruptedException {
            if (!me.isFirst()) return;
            if (!goesOn || !Files.exists(demo.settings().usersFile())) writeUsers(demo, hash.result());
            Path key = demo.settings().cluster().key();
            if (me.of() > 1 && !Files.exists(key)) ClusterKey.make(key, new ClusterName("demo"), Instant.now());
            others.start();
        }

        @Override
        public void opened(Server server) {
            if (!me.isFirst()) {
                System.out.println("Node " + me.name() + " is at " + server.portalAddress());
                DemoNodes.endWithFirst(me, server.port());
                return;
            }
            System.out.println(String.join("\n", summary(server)));
        }

        /// Ends with the address and the accounts, which a newcomer needs first.
        private List<String> summary(Server server) {
            List<String> lines = new ArrayList<>(
                    List.of("carrel: the demo is ready. Press Ctrl-C to stop it and its sessions.", ""));
            log.ifPresent(file -> lines.add("  Log            " + file));
            List<String> nodes = others.lines();
            for (int i = 0; i < nodes.size(); i++)
                lines.add((i == 0 ? "  Other nodes    " : " ".repeat(17)) + nodes.get(i));
            if (!nodes.isEmpty())
                lines.add("  Test failover  kill one of these processes with kill -9 and watch "
                        + server.portalAddress() + "cluster");
            if (demo.rserve().isPresent()) rserve.lines(me.of()).forEach(line -> lines.add("  " + line));
            lines.add("  Add an app     copy a directory that contains an app.R into "
                    + demo.settings().appsDirectory());
            lines.add("");
            lines.add("  Carrel is at   " + server.portalAddress());
            lines.add("  Sign in as     "
                    + demo.accounts().stream()
                            .map(account -> account.user().toString())
                            .collect(Collectors.joining(", ")));
            lines.add("  Password       " + demo.password());
            return lines;
        }

        @Override
        public void closing(Server server) throws InterruptedException {
            System.out.println("carrel: stopping the demo's sessions");
            int left = server.agent().stopAll(new End.Stopped("the end of the demo"), FAREWELL);
            others.end();
            if (left > 0)
                System.out.println("carrel: " + left + " sessions are still running after " + FAREWELL.toSeconds()
                        + " seconds. Carrel will resume managing these sessions the next time the demo starts");
        }
    }
}
