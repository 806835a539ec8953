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
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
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
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.session.SessionExtras;
import org.carrel.cluster.view.View;
import org.carrel.support.FakeUsers;

/// A fake machine, a catalogue of fake apps, and agents opened on them one after the other. Time runs, and can be
/// pushed.
public final class AgentBench implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(20);
    /// for a real R to start
    static final Duration R_PATIENCE = Duration.ofSeconds(60);

    final Path state;
    final Path run;
    final FakeMachine machine;
    final FakeKind kind = new FakeKind();
    public final FakeUsers users = new FakeUsers();
    final Map<AppId, AppCatalog.Entry> apps = new ConcurrentHashMap<>();
    final AtomicReference<Duration> pushed = new AtomicReference<>(Duration.ZERO);
    final InstantSource time = () -> Instant.now().plus(pushed.get());
    private final AtomicInteger requests = new AtomicInteger();
    Capacity capacity = new Capacity(new Resources(64_000, 64L << 30), 40, 4);
    Duration startTimeout = Duration.ofSeconds(10);
    long diskReserve = 1;
    long logBytes = 1 << 16;
    Map<String, String> environment = Map.of();
    IdlePolicy idle = IdlePolicy.DEFAULT;
    GroupRules rules = GroupRules.NONE;
    SessionExtras outfit = SessionExtras.NONE;

    public AgentBench(Path root) throws IOException {
        this.state = root.resolve("state");
        // a short name of its own: the path of a unix socket has at most 100 bytes
        this.run = Files.createTempDirectory(Path.of("/tmp"), "cr");
        this.machine = new FakeMachine(state);
    }

    public AgentBench app(String id, String... command) {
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

    AgentBench service(String id, Service service, Audience audience, String... command) {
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
                        plain.idle(),
                        plain.startTimeout())
                .as(service);
        apps.put(app.id(), new AppCatalog.Entry(app, Optional.empty()));
        return this;
    }

    public Agent open() throws IOException {
        return open(AgentParts.Failpoint.NONE);
    }

    Agent open(AgentParts.Failpoint failpoint) throws IOException {
        AgentSettings settings = new AgentSettings(
                new NodeName("n1"),
                "test",
                state,
                run,
                capacity,
                Duration.ofSeconds(60),
                Duration.ofMinutes(10),
                Duration.ofMillis(200),
                diskReserve,
                logBytes,
                2,
                "none",
                Map.of());
        return Agent.open(
                settings, new Apps(), List.of(machine), List.of(kind), time, outfit, users.statuses, failpoint);
    }

    /// Every user is in one group, of the same name.
    private final class Apps implements AppCatalog {
        @Override
        public List<Entry> entries() {
            return List.copyOf(apps.values());
        }

        @Override
        public Allowance allowance(App app, Owner user) {
            return rules.of(app, user, Set.of(user.value()));
        }
    }

    Begun begin(Agent agent, String owner, String app) throws InterruptedException {
        return agent.begin(key(owner, app), new RequestId("r" + requests.incrementAndGet()));
    }

    public void print(SessionId id, String line) throws IOException {
        machine.print(id, line);
    }

    /// A node, as placements ask it.
    public interface Placing {
        PlacementReply place(PlacementCall call) throws IOException, InterruptedException;
    }

    Session placed(Agent agent, String owner, String app) throws IOException, InterruptedException {
        Placing placing = call -> new PlacementReply.OfAgent(agent.answer(call).orElseThrow());
        return placed(placing, agent.epoch(), owner, app);
    }

    /// Begun the way users' sessions are.
    public Session placed(Placing node, long epoch, String owner, String app) throws IOException, InterruptedException {
        PlacementReply reply = node.place(new PlacementCall.Reserve(
                key(owner, app),
                "r" + requests.incrementAndGet(),
                new FencingToken(1, new NodeName("n1"), 1),
                epoch,
                Duration.ZERO,
                Selection.NONE));
        if (reply instanceof PlacementReply.OfAgent(NodeAnswer.Granted(var session))) return session;
        throw new AssertionError("not granted: " + reply);
    }

    Session granted(Agent agent, String owner, String app) throws InterruptedException {
        Begun begun = begin(agent, owner, app);
        if (begun instanceof Begun.Granted(var session)) return session;
        throw new AssertionError("not granted: " + begun);
    }

    Session ready(Agent agent, String owner, String app) throws InterruptedException {
        return await(agent, granted(agent, owner, app).id(), "ready");
    }

    static SessionKey key(String owner, String app) {
        return new SessionKey(Owner.parse(owner), new AppId(app), SessionKey.DEFAULT_NAME);
    }

    static Principal principal(String user) {
        return new Principal(Owner.parse(user), Set.of(), Set.of(Scope.USE, Scope.ADMIN));
    }

    static Session await(Agent agent, SessionId id, String word) throws InterruptedException {
        return await(agent, id, word, PATIENCE);
    }

    static Session await(Agent agent, SessionId id, String word, Duration patience) throws InterruptedException {
        View view = await(
                agent,
                patience,
                seen -> seen.session(id)
                        .filter(session -> session.state().word().equals(word))
                        .isPresent());
        return view.session(id).orElseThrow();
    }

    static View await(Agent agent, Predicate<View> holds) throws InterruptedException {
        return await(agent, PATIENCE, holds);
    }

    private static View await(Agent agent, Duration patience, Predicate<View> holds) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        try (Feed<View> views = agent.follow()) {
            while (System.nanoTime() < deadline) {
                Optional<View> view = views.next(Duration.ofMillis(100));
                if (view.isPresent() && holds.test(view.get())) return view.get();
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
