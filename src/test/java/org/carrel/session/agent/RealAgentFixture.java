package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.text.Message;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.carrel.launch.root.host.Directories;
import org.carrel.session.StartResult;
import org.carrel.session.agent.state.AgentSettings;
import org.carrel.session.agent.state.SteadyClock;
import org.carrel.session.kind.KindDriver;
import org.carrel.support.Await;

/// Opens agents with the real launcher and kind drivers. As in production, the catalog asks the drivers whether each
/// app can start. The clock follows real time, and tests can advance it.
final class RealAgentFixture implements AutoCloseable {
    static final String PERL_HTTP_SERVER = """
            use Socket; unlink $ARGV[0]; socket(S,AF_UNIX,SOCK_STREAM,0); bind(S,sockaddr_un($ARGV[0])) or die $!;
            listen(S,9); $|=1; print "serving\\n";
            while(accept(C,S)){ sysread(C,$b,4096); print C "HTTP/1.0 200 OK\\r\\n\\r\\nhi"; close C; }""";

    final Path run;
    final ProcessLauncher launcher;
    final AtomicReference<Duration> clockOffset = new AtomicReference<>(Duration.ZERO);
    private final Path state;
    private final Optional<StarterProcess> starter;
    private final Map<AppId, AppCatalog.Entry> apps = new LinkedHashMap<>();
    private final Map<KindId, KindDriver> kinds = new LinkedHashMap<>();
    private int requestCount;
    long diskReserve = 1 << 20;
    long logBytes = 1 << 16;
    /// The memory that each app requests.
    long memoryBytes = 64L << 20;
    IdlePolicy idle = IdlePolicy.DEFAULT;
    Capacity capacity = new Capacity(new Resources(4000, 4L << 30), 10, 2);

    /// @param state the directory for session records, logs and files
    RealAgentFixture(Path state) throws IOException {
        this(state, Optional.empty());
    }

    /// Creates a fixture in which each user has a separate UID, as when root starts Carrel.
    static RealAgentFixture withUserIsolation(Path state) throws IOException {
        return new RealAgentFixture(state, Optional.of(StarterProcess.start()));
    }

    private RealAgentFixture(Path state, Optional<StarterProcess> starter) throws IOException {
        this.state = state;
        this.starter = starter;
        this.run = Files.createTempDirectory(Path.of("/tmp"), "cr");
        Directories directories = Directories.below(state, run);
        if (starter.isEmpty()) {
            this.launcher = ProcessLauncher.ofOneUid(directories);
            return;
        }
        Files.setAttribute(run, "unix:mode", 0711);
        starter.get().configure(directories, state.resolve("uids"), 0, 0);
        this.launcher = starter.get().launcher(directories);
    }

    /// Returns the UID assignments, one line per user.
    List<String> uids() throws IOException {
        return Files.readAllLines(state.resolve("uids"));
    }

    RealAgentFixture app(
            String id, KindDriver kind, Optional<Path> directory, Duration startTimeout, String... command) {
        App app = new App(
                new AppId(id),
                kind.id(),
                id,
                "",
                directory.map(Path::toString),
                List.of(command),
                Map.of(),
                new Resources(100, memoryBytes),
                Audience.EVERYBODY,
                idle,
                startTimeout);
        apps.put(app.id(), new AppCatalog.Entry(app, kind.startProblem(app).map(Message::plain)));
        kinds.put(kind.id(), kind);
        return this;
    }

    RealAgentFixture withVariables(String id, Map<String, String> variables) {
        apps.computeIfPresent(
                new AppId(id), (_, entry) -> new AppCatalog.Entry(entry.app().with(variables), entry.problem()));
        return this;
    }

    RealAgentFixture withStartMode(String id, StartMode startMode) {
        apps.computeIfPresent(
                new AppId(id),
                (_, entry) -> new AppCatalog.Entry(entry.app().withStartMode(startMode), entry.problem()));
        return this;
    }

    RealAgentFixture warm(String id, int minFree) {
        Launching launching = Launching.ORDINARY.with(new WarmSessionRules(minFree, 100, Duration.ofHours(1)));
        apps.computeIfPresent(
                new AppId(id),
                (_, entry) -> new AppCatalog.Entry(entry.app().withLaunching(launching), entry.problem()));
        return this;
    }

    /// Clears the app's problem in the catalog, as if the problem had arisen after the catalog's check.
    RealAgentFixture clearProblem(String id) {
        apps.computeIfPresent(new AppId(id), (_, entry) -> new AppCatalog.Entry(entry.app(), Optional.empty()));
        return this;
    }

    Agent open() throws IOException {
        AgentSettings settings = new AgentSettings(
                new NodeName("n1"),
                "test",
                state.resolve("agent"),
                run,
                capacity,
                Duration.ofSeconds(60),
                Duration.ofMinutes(10),
                Duration.ofMillis(200),
                diskReserve,
                logBytes,
                2,
                launcher.isolation(),
                Map.of());
        SteadyClock time = SteadyClock.from(InstantSource.system());
        return Agent.open(
                settings,
                () -> List.copyOf(apps.values()),
                List.of(launcher),
                List.copyOf(kinds.values()),
                () -> time.instant().plus(clockOffset.get()));
    }

    StartResult start(Agent agent, String owner, String app) throws InterruptedException {
        return agent.start(AgentFixture.key(owner, app), new RequestId("click" + requestCount++));
    }

    Session startGranted(Agent agent, String owner, String app) throws InterruptedException {
        StartResult result = start(agent, owner, app);
        if (result instanceof StartResult.Granted(var session)) return session;
        throw new AssertionError("not granted: " + result);
    }

    /// Returns the directory that contains the session's rotated logs.
    Path rotatedLogDirectory(SessionId id) {
        return state.resolve("agent/journal").resolve(id.value());
    }

    static Endpoint endpoint(Session session) {
        return ((Ready) session.state()).workload().endpoint();
    }

    /// Starts a session that is expected to fail, and returns the failure. Asserts that the session's processes,
    /// socket and resources are released.
    End.Failed startAndAwaitFailure(Agent agent, String owner, String app) throws Exception {
        SessionId id = startGranted(agent, owner, app).id();
        End end = ((Ended) AgentFixture.await(agent, id, "ended", AgentFixture.R_START_TIMEOUT)
                        .state())
                .end();
        Await.until(
                "its processes' end",
                () -> launcher.scan().stream().noneMatch(found -> found.id().equals(id)));
        Await.until("no socket is left", () -> !Files.exists(run.resolve(id.value())));
        assertThat(agent.current().nodes().getFirst().committed()).isEqualTo(Resources.NONE);
        return (End.Failed) end;
    }

    @Override
    public void close() throws IOException {
        for (var found : launcher.scan()) launcher.clean(found.id(), found.handle());
        launcher.close();
        if (starter.isPresent()) starter.get().close();
        try (var left = Files.walk(run)) {
            for (Path path : left.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
