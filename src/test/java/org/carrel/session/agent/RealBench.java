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
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.app.Warm;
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
import org.carrel.base.http.RequestId;
import org.carrel.session.kind.KindDriver;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.support.Await;

/// An agent with its real launcher and kinds, and a catalogue that asks the kinds what stands in an app's way, as the
/// program's own does. Time runs, and can be pushed.
final class RealBench implements AutoCloseable {
    static final String SERVE = """
            use Socket; unlink $ARGV[0]; socket(S,AF_UNIX,SOCK_STREAM,0); bind(S,sockaddr_un($ARGV[0])) or die $!;
            listen(S,9); $|=1; print "serving\\n";
            while(accept(C,S)){ sysread(C,$b,4096); print C "HTTP/1.0 200 OK\\r\\n\\r\\nhi"; close C; }""";

    final Path run;
    final ProcessLauncher launcher;
    final AtomicReference<Duration> pushed = new AtomicReference<>(Duration.ZERO);
    private final Path state;
    private final Optional<StarterProcess> starter;
    private final Map<AppId, AppCatalog.Entry> apps = new LinkedHashMap<>();
    private final Map<KindId, KindDriver> kinds = new LinkedHashMap<>();
    private int clicks;
    long diskReserve = 1 << 20;
    long logBytes = 1 << 16;
    /// of each app
    long memoryBytes = 64L << 20;
    IdlePolicy idle = IdlePolicy.DEFAULT;
    Capacity capacity = new Capacity(new Resources(4000, 4L << 30), 10, 2);

    /// @param state where records, logs and files of sessions are
    RealBench(Path state) throws IOException {
        this(state, Optional.empty());
    }

    /// As where root starts Carrel: each user has a uid of their own.
    static RealBench keepingUsersApart(Path state) throws IOException {
        return new RealBench(state, Optional.of(StarterProcess.begin()));
    }

    private RealBench(Path state, Optional<StarterProcess> starter) throws IOException {
        this.state = state;
        this.starter = starter;
        this.run = Files.createTempDirectory(Path.of("/tmp"), "cr");
        Directories directories = Directories.below(state, run);
        if (starter.isEmpty()) {
            this.launcher = ProcessLauncher.ofOneUid(directories);
            return;
        }
        Files.setAttribute(run, "unix:mode", 0711);
        starter.get().tell(directories, state.resolve("uids"), 0, 0);
        this.launcher = starter.get().launcher(directories);
    }

    /// @return who has which uid, a line each
    List<String> uids() throws IOException {
        return Files.readAllLines(state.resolve("uids"));
    }

    RealBench app(String id, KindDriver kind, Optional<Path> directory, Duration startTimeout, String... command) {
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
        apps.put(app.id(), new AppCatalog.Entry(app, kind.obstacle(app)));
        kinds.put(kind.id(), kind);
        return this;
    }

    RealBench starting(String id, StartMode startMode) {
        apps.computeIfPresent(
                new AppId(id), (_, entry) -> new AppCatalog.Entry(entry.app().starting(startMode), entry.obstacle()));
        return this;
    }

    RealBench warm(String id, int minFree) {
        Launching launching = Launching.ORDINARY.with(new Warm(minFree, 100, Duration.ofHours(1)));
        apps.computeIfPresent(
                new AppId(id), (_, entry) -> new AppCatalog.Entry(entry.app().launched(launching), entry.obstacle()));
        return this;
    }

    /// It was all right when the catalogue looked.
    RealBench noObstacle(String id) {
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
                () -> time.instant().plus(pushed.get()));
    }

    Begun begin(Agent agent, String owner, String app) throws InterruptedException {
        return agent.begin(AgentBench.key(owner, app), new RequestId("click" + clicks++));
    }

    Session granted(Agent agent, String owner, String app) throws InterruptedException {
        Begun begun = begin(agent, owner, app);
        if (begun instanceof Begun.Granted(var session)) return session;
        throw new AssertionError("not granted: " + begun);
    }

    /// Where its rotated logs are.
    Path copies(SessionId id) {
        return state.resolve("agent/journal").resolve(id.value());
    }

    static Endpoint endpoint(Session session) {
        return ((Ready) session.state()).workload().endpoint();
    }

    /// How its start failed; by then nothing of it may be left but its log.
    End.Failed failure(Agent agent, String owner, String app) throws Exception {
        SessionId id = granted(agent, owner, app).id();
        End end = ((Ended) AgentBench.await(agent, id, "ended", AgentBench.R_PATIENCE)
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
