package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.Service;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.launch.Launcher;
import org.carrel.session.Authors;
import org.carrel.session.SessionExtras;
import org.carrel.session.StartResult;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AgentSettings;
import org.carrel.session.agent.steps.LaunchExtensions;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.support.FakeUsers;

/// Provides a fake machine and a catalog of fake apps, on which tests open one agent at a time. The clock follows real
/// time, and tests can advance it.
public final class AgentFixture implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    /// How long to wait for a real R process to start.
    static final Duration R_START_TIMEOUT = Duration.ofSeconds(60);

    final Path state;
    final Path run;
    final FakeMachine machine;
    final FakeKind kind = new FakeKind();
    public final FakeUsers users = new FakeUsers();
    final Map<AppId, AppCatalog.Entry> apps = new ConcurrentHashMap<>();
    final AtomicReference<Duration> clockOffset = new AtomicReference<>(Duration.ZERO);
    final InstantSource time = () -> Instant.now().plus(clockOffset.get());
    private final AtomicInteger requests = new AtomicInteger();
    Capacity capacity = new Capacity(new Resources(64_000, 64L << 30), 40, 4);
    Duration startTimeout = Duration.ofSeconds(10);
    Duration sampleInterval = Duration.ofMillis(200);
    long diskReserve = 1;
    long logBytes = 1 << 16;
    Map<String, String> environment = Map.of();
    IdlePolicy idle = IdlePolicy.DEFAULT;
    GroupRules rules = GroupRules.NONE;
    SessionExtras extras = SessionExtras.NONE;
    List<StartupStep> steps = List.of();
    Launcher launcher;

    public AgentFixture(Path root) throws IOException {
        this.state = root.resolve("state");
        // Use a separate, short path, because the path of a Unix socket is limited to 100 bytes.
        this.run = Files.createTempDirectory(Path.of("/tmp"), "cr");
        this.machine = new FakeMachine(state, run);
        this.launcher = machine;
    }

    public AgentFixture app(String id, String... command) {
        AppId app = new AppId(id);
        apps.put(
                app,
                new AppCatalog.Entry(
                        new App(
                                app,
                                FakeKind.ID,
                                id,
                                "",
                                Optional.empty(),
                                List.of(command),
                                environment,
                                new Resources(1000, 1L << 30),
                                Audience.EVERYBODY,
                                idle,
                                startTimeout),
                        Optional.empty()));
        return this;
    }

    AgentFixture service(String id, Service service, Audience audience, String... command) {
        app(id, command);
        App plain = apps.get(new AppId(id)).app();
        App app = new App(
                        plain.id(),
                        plain.kind(),
                        plain.title(),
                        "",
                        Optional.empty(),
                        plain.command(),
                        Map.of(),
                        plain.demand(),
                        audience,
                        plain.timeouts().idle(),
                        plain.startTimeout())
                .asService(service);
        apps.put(app.id(), new AppCatalog.Entry(app, Optional.empty()));
        return this;
    }

    public Agent open() throws IOException {
        return open(AgentContext.Failpoint.NONE);
    }

    Agent open(AgentContext.Failpoint failpoint) throws IOException {
        AgentSettings settings = new AgentSettings(
                new NodeName("n1"),
                "test",
                state,
                run,
                capacity,
                Duration.ofSeconds(60),
                Duration.ofMinutes(10),
                sampleInterval,
                diskReserve,
                logBytes,
                2,
                "none",
                Map.of());
        return Agent.open(
                settings,
                new Apps(),
                List.of(launcher),
                List.of(kind),
                time,
                new LaunchExtensions(extras, Authors.NONE, steps),
                users.statuses,
                new BackgroundQueue(),
                failpoint);
    }

    /// A catalog in which each user belongs to one group, named after the user.
    private final class Apps implements AppCatalog {
        @Override
        public boolean awaitFiles(Published published, Duration wait) {
            return true;
        }

        @Override
        public List<Entry> entries() {
            return List.copyOf(apps.values());
        }

        @Override
        public Allowance allowance(App app, Owner user) {
            return rules.of(app, user, Set.of(user.value()));
        }
    }

    StartResult start(Agent agent, String owner, String app) throws InterruptedException {
        return agent.start(key(owner, app), new RequestId("r" + requests.incrementAndGet()));
    }

    public void print(SessionId id, String line) throws IOException {
        machine.print(id, line);
    }

    /// A node that handles placement calls.
    public interface PlacementTarget {
        PlacementReply place(PlacementCall call) throws IOException, InterruptedException;
    }

    Session placeSession(Agent agent, String owner, String app) throws IOException, InterruptedException {
        PlacementTarget placing =
                call -> new PlacementReply.OfAgent(agent.answer(call).orElseThrow());
        return placeSession(placing, agent.epoch(), owner, app);
    }

    /// Starts a session through a placement call, which is how users' sessions are started in production.
    public Session placeSession(PlacementTarget node, long epoch, String owner, String app)
            throws IOException, InterruptedException {
        PlacementReply reply = node.place(new PlacementCall.Reserve(
                key(owner, app),
                "r" + requests.incrementAndGet(),
                new FencingToken(1, new NodeName("n1"), 1),
                epoch,
                Duration.ZERO,
                Selection.NONE,
                Purpose.INTERACTIVE));
        if (reply instanceof PlacementReply.OfAgent(NodeAnswer.Granted(var session))) return session;
        throw new AssertionError("not granted: " + reply);
    }

    Session startGranted(Agent agent, String owner, String app) throws InterruptedException {
        StartResult result = start(agent, owner, app);
        if (result instanceof StartResult.Granted(var session)) return session;
        throw new AssertionError("not granted: " + result);
    }

    Session startAndAwaitReady(Agent agent, String owner, String app) throws InterruptedException {
        return await(agent, startGranted(agent, owner, app).id(), "ready");
    }

    public static SessionKey key(String owner, String app) {
        return new SessionKey(Owner.parse(owner), new AppId(app), SessionKey.DEFAULT_NAME);
    }

    static Principal principal(String user) {
        return new Principal(Owner.parse(user), Set.of(), Set.of(Scope.USE, Scope.ADMIN));
    }

    static Session await(Agent agent, SessionId id, String stateName) throws InterruptedException {
        return await(agent, id, stateName, TIMEOUT);
    }

    static Session await(Agent agent, SessionId id, String stateName, Duration timeout) throws InterruptedException {
        View view = await(
                agent,
                timeout,
                seen -> seen.session(id)
                        .filter(session -> session.state().word().equals(stateName))
                        .isPresent());
        return view.session(id).orElseThrow();
    }

    static View await(Agent agent, Predicate<View> condition) throws InterruptedException {
        return await(agent, TIMEOUT, condition);
    }

    private static View await(Agent agent, Duration timeout, Predicate<View> condition) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Feed<View> views = agent.follow()) {
            while (System.nanoTime() < deadline) {
                Optional<View> view = views.next(Duration.ofMillis(100));
                if (view.isPresent() && condition.test(view.get())) return view.get();
            }
        }
        throw new AssertionError("never came: " + agent.current().sessions());
    }

    @Override
    public void close() throws IOException {
        machine.close();
        try (var left = Files.walk(run)) {
            for (Path path : left.sorted(java.util.Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
