package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.WaitingNodes;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeRules;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.placement.PlacementStrategy;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.CalendarWeek;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.Homes;
import org.carrel.session.QuotaGrants;
import org.carrel.session.Reservations;
import org.carrel.session.SessionRequest;
import org.carrel.session.UsedTime;
import org.carrel.support.FakeNode;
import org.carrel.support.Stores;
import org.carrel.support.TestJoins;

/// An in-process cluster whose nodes make real placement decisions but launch no sessions. Each node is also a gateway.
final class PlacementFixture implements AutoCloseable {
    static final AppId APP_ID = new AppId("desk");
    static final long GIB = 1L << 30;
    private static final Resources DEMAND = new Resources(500, GIB);

    final class Node implements Reservations {
        final NodeName name;
        final NodeId id;
        private final Capacity capacity;
        private final PlacementCallHandler answers;
        final Placements placements;
        final Homes homes;
        private final ViewPublisher board = new ViewPublisher();
        final JoinWait joinWait = joins.joinWait(board::current, InstantSource.system());
        private NodeState state;
        private int ids;
        volatile boolean unresponsive;
        /// A hook that runs after the agent has decided and before the response is returned.
        volatile Consumer<PlacementCall> delay = _ -> {};
        volatile boolean joined = true;
        /// The number of times that the node still denies having joined.
        final AtomicInteger joinsAfterChecks = new AtomicInteger();

        volatile AppReadiness readiness = AppReadiness.READY;
        volatile boolean gateway = true;
        volatile Optional<String> problem = Optional.empty();
        volatile OtherNode.State reportedState = OtherNode.State.UP;

        volatile Map<String, String> labels = Map.of();
        volatile Metadata metadata = Metadata.NONE;

        Node(int number, int slots) {
            name = new NodeName("n" + number);
            id = new NodeId("%016x".formatted(number));
            capacity = new Capacity(new Resources(64_000, 1000 * GIB), slots, 2);
            state = NodeState.empty(
                    new NodeRules(
                            name,
                            capacity,
                            Duration.ofHours(1),
                            Duration.ofSeconds(30),
                            Duration.ofSeconds(60),
                            Duration.ofMinutes(10),
                            50,
                            Duration.ofSeconds(30),
                            List.of()),
                    1);
            homes = homesOf.apply(name);
            answers = new PlacementCallHandler(
                    name, this, homes, () -> Instant.now().plus(skippedServerTime));
            answers.enableQuotaServer(board, appCatalog);
            board.publish(new View(0, Map.of(), Map.of(), List.of(facts()), Map.of()));
            placements = new Placements(new Placements.Parts(
                    new Placements.Self(
                            name, Map.of(), () -> gateway, this::hasJoined, () -> Map.of(APP_ID, readiness)),
                    board,
                    appCatalog,
                    homes,
                    new WaitingNodes(this::at, board::current, joinWait),
                    PlacementStrategy.SPREAD,
                    user -> new UsedTime.Used(
                            Map.of(APP_ID.value(), usedThisWeek.getOrDefault(user.value(), Duration.ZERO)),
                            new CalendarWeek(Instant.EPOCH, WEEK_ENDS),
                            Set.of()),
                    grants,
                    () -> Instant.now().plus(skippedTime)));
        }

        private boolean hasJoined() {
            return joinsAfterChecks.getAndDecrement() <= 0 && joined;
        }

        @Override
        public Optional<NodeAnswer> answer(PlacementCall call) {
            NodeAnswer answer = decide(call);
            delay.accept(call);
            return Optional.of(answer);
        }

        private synchronized NodeAnswer decide(PlacementCall call) {
            return switch (call) {
                case PlacementCall.Query(var ask, var _, var _) ->
                    ((NodeAnswer.Report) on(ask)).withProblem(problem.map(Message::plain));
                case PlacementCall.Reserve reserve -> on(reserve.event(APP, freshId(), Optional.empty()));
                case PlacementCall.Withdraw(var withdraw) -> on(withdraw);
                case PlacementCall.ForKeyLock other -> throw new AssertionError(other);
                case PlacementCall.ForQuota other -> throw new AssertionError(other);
            };
        }

        private org.carrel.cluster.Node at(NodeName to) {
            return new FakeNode() {
                @Override
                public PlacementReply place(PlacementCall call) throws IOException, InterruptedException {
                    return to.equals(name) ? answers.handle(call) : PlacementFixture.this.call(to, call);
                }
            };
        }

        private SessionId freshId() {
            byte[] bytes = new byte[10];
            bytes[0] = (byte) name.value().hashCode();
            bytes[8] = (byte) (ids >> 8);
            bytes[9] = (byte) ids++;
            return SessionId.of(bytes);
        }

        private NodeAnswer on(NodeEvent event) {
            NodeState.Step step = state.on(event, Instant.now());
            state = step.next();
            return step.answer();
        }

        @Override
        public long epoch() {
            return 1;
        }

        synchronized void drain() {
            on(new NodeEvent.Drain(true));
        }

        synchronized void makeExpendable(SessionId session) {
            on(new NodeEvent.Launched(
                    session, new Workload(new Handle("fake", 1, Map.of()), new Endpoint.Tcp(1), OptionalLong.empty())));
            on(new NodeEvent.ProbeSucceeded(session));
            on(new NodeEvent.Asleep(session, new Sleep(Instant.EPOCH, 0, true)));
        }

        synchronized List<Resources> waitingCharges() {
            return state.waitingCharges(Instant.now());
        }

        synchronized void end(SessionId session) {
            on(new NodeEvent.Stop(session, new End.Stopped("ada")));
            on(new NodeEvent.LaunchFailed(session, new End.Stopped("ada")));
            on(new NodeEvent.Gone(session, new End.Stopped("ada")));
        }

        /// Returns the live and the recently ended sessions, as a gateway's view does.
        synchronized List<Session> known() {
            return state.sessions();
        }

        synchronized List<Session> live() {
            return state.sessions().stream()
                    .filter(session -> session.state().isLive())
                    .toList();
        }

        private synchronized NodeFacts facts() {
            return new NodeFacts(
                    name,
                    "test",
                    Instant.EPOCH,
                    capacity,
                    state.committed(),
                    Optional.empty(),
                    new SessionCounts(state.live(), state.starting(), state.queued(), 0),
                    state.draining(),
                    MachineReading.NONE,
                    "",
                    metadata,
                    List.of());
        }

        private OtherNode asOther() {
            List<OtherNode.SessionHint> hints = live().stream()
                    .map(session -> new OtherNode.SessionHint(session.id(), session.key(), "ready", Instant.EPOCH))
                    .toList();
            return new OtherNode(
                    id,
                    name,
                    name + ":7444",
                    reportedState,
                    Optional.empty(),
                    Optional.of(new OtherNode.Hint(
                            facts(),
                            new Candidate("127.0.0.1", 7443),
                            labels,
                            readiness == AppReadiness.CANNOT_START ? Set.of() : Set.of(APP_ID),
                            hints,
                            0,
                            Map.of(),
                            Set.of("gateway"),
                            "",
                            Instant.EPOCH,
                            readiness == AppReadiness.LACKS_PACKAGES ? Set.of(APP_ID) : Set.of())));
        }
    }

    static final App APP = new App(
            APP_ID,
            new KindId("web"),
            "Desk",
            "",
            Optional.empty(),
            List.of("desk"),
            Map.of(),
            DEMAND,
            Audience.EVERYBODY,
            IdlePolicy.DEFAULT,
            Duration.ofSeconds(30));

    /// The apps that every node offers.
    volatile List<App> apps = List.of(APP);

    private final AppCatalog appCatalog = new AppCatalog() {
        @Override
        public List<Entry> entries() {
            return apps.stream().map(app -> new Entry(app, Optional.empty())).toList();
        }

        @Override
        public Optional<Entry> find(AppId id) {
            return entries().stream()
                    .filter(entry -> entry.app().id().equals(id))
                    .findFirst();
        }

        @Override
        public Allowance allowance(App app, Owner user) {
            return rules.of(app, user, Set.of("people"));
        }

        @Override
        public Optional<String> quotaGroup(Owner user) {
            return rules.accountingGroup(Set.of("people"));
        }
    };

    final TestJoins joins = new TestJoins();
    final QuotaGrants grants = new GrantStore(Stores.map(GrantStore.TYPE), Accounts.BY_NAME);
    final Map<String, Duration> usedThisWeek = new ConcurrentHashMap<>();
    static final Instant WEEK_ENDS = Instant.parse("2100-01-04T00:00:00Z");

    /// How far the placements' clock is ahead of the system clock.
    volatile Duration skippedTime = Duration.ZERO;

    /// How far the clock of the lock servers and the quota server is ahead of the system clock.
    volatile Duration skippedServerTime = Duration.ZERO;

    /// The group rules. Every user is in the group `people`.
    volatile GroupRules rules = GroupRules.NONE;

    private final Map<NodeName, Node> byName = new ConcurrentHashMap<>();
    final List<Node> nodes = new ArrayList<>();
    private final Function<NodeName, Homes> homesOf;
    private long version;

    /// @param slots the number of session slots on each node
    PlacementFixture(int... slots) {
        this(_ -> Homes.SHARED, slots);
    }

    PlacementFixture(Function<NodeName, Homes> homesOf, int... slots) {
        this.homesOf = homesOf;
        for (int each : slots) {
            Node node = new Node(nodes.size() + 1, each);
            nodes.add(node);
            byName.put(node.name, node);
        }
        gossip();
    }

    Node node(int number) {
        return nodes.get(number - 1);
    }

    /// Updates every node's view with the current state of all nodes.
    void gossip() {
        version++;
        for (Node node : nodes)
            node.board.publish(new View(
                    version,
                    nodes.stream()
                            .flatMap(each -> each.known().stream())
                            .collect(Collectors.toMap(Session::id, it -> it)),
                    Map.of(),
                    List.of(node.facts()),
                    nodes.stream().filter(it -> it != node).collect(Collectors.toMap(it -> it.name, Node::asOther))));
    }

    List<Session> live() {
        return nodes.stream().flatMap(node -> node.live().stream()).toList();
    }

    private PlacementReply call(NodeName to, PlacementCall call) throws IOException, InterruptedException {
        Node node = byName.get(to);
        if (node.unresponsive) {
            TimeUnit.MILLISECONDS.sleep(50);
            throw new IOException("silent");
        }
        return node.answers.handle(call);
    }

    static SessionKey key(String user) {
        return new SessionKey(new UserId(user), APP_ID, SessionKey.DEFAULT_NAME);
    }

    static SessionRequest immediateRequest(String user, String ticket) {
        return SessionRequest.now(key(user), new RequestId(ticket));
    }

    static SessionRequest waitingRequest(String user, String ticket) {
        return new SessionRequest(key(user), new RequestId(ticket), Optional.empty(), false, true);
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.board.close());
    }
}
