package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeRules;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.placement.Strategy;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.quota.CalendarWeek;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestId;
import org.carrel.auth.identity.Accounts;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Homes;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.session.QuotaGrants;
import org.carrel.session.Reservations;
import org.carrel.session.SessionRequest;
import org.carrel.session.UsedTime;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.support.FakeNode;
import org.carrel.support.Stores;

/// Nodes that decide as real ones do and launch nothing, each with a gateway's placements, in one program.
final class PlaceLab implements AutoCloseable {
    static final AppId DESK = new AppId("desk");
    static final long GIB = 1L << 30;
    private static final Resources DEMAND = new Resources(500, GIB);

    final class Node implements Reservations {
        final NodeName name;
        private final NodeId id;
        private final Capacity capacity;
        private final NodeAnswers answers;
        final Placements placements;
        final Homes homes;
        private final ViewBoard board = new ViewBoard();
        private NodeState state;
        private int ids;
        volatile boolean silent;
        /// between what its agent decides and the answer
        volatile Consumer<PlacementCall> delay = _ -> {};
        volatile boolean joined = true;
        volatile boolean gateway = true;
        volatile Optional<String> obstacle = Optional.empty();
        volatile OtherNode.State seen = OtherNode.State.UP;

        volatile Map<String, String> labels = Map.of();
        volatile Metadata metadata = Metadata.NONE;

        Node(int number, int places) {
            name = new NodeName("n" + number);
            id = new NodeId("%016x".formatted(number));
            capacity = new Capacity(new Resources(64_000, 1000 * GIB), places, 2);
            state = NodeState.empty(
                    new NodeRules(
                            name,
                            capacity,
                            Duration.ofHours(1),
                            Duration.ofSeconds(30),
                            Duration.ofSeconds(60),
                            Duration.ofMinutes(10),
                            50,
                            Duration.ofSeconds(30)),
                    1);
            homes = homesOf.apply(name);
            answers = new NodeAnswers(name, this, homes, InstantSource.system());
            answers.count(board, appCatalog);
            board.publish(new View(0, Map.of(), Map.of(), List.of(facts()), Map.of()));
            placements = new Placements(new Placements.Parts(
                    name,
                    board,
                    appCatalog,
                    homes,
                    this::at,
                    Map.of(),
                    Strategy.SPREAD,
                    () -> gateway,
                    () -> joined,
                    user -> new UsedTime.Used(
                            Map.of(DESK.value(), used.getOrDefault(user.value(), Duration.ZERO)),
                            new CalendarWeek(Instant.EPOCH, WEEK_ENDS),
                            Set.of()),
                    grants,
                    InstantSource.system()));
        }

        @Override
        public Optional<NodeAnswer> answer(PlacementCall call) {
            NodeAnswer answer = decide(call);
            delay.accept(call);
            return Optional.of(answer);
        }

        private synchronized NodeAnswer decide(PlacementCall call) {
            return switch (call) {
                case PlacementCall.Look(var ask, var selection) -> ((NodeAnswer.Report) on(ask)).hinderedBy(obstacle);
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
                    return to.equals(name) ? answers.answer(call) : PlaceLab.this.call(to, call);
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

        synchronized void end(SessionId session) {
            on(new NodeEvent.Stop(session, new End.Stopped("ada")));
            on(new NodeEvent.NotLaunched(session, new End.Stopped("ada")));
            on(new NodeEvent.Gone(session, new End.Stopped("ada")));
        }

        /// and those that ended lately, as in the views of gateways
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
                    state.live(),
                    state.starting(),
                    state.queued(),
                    state.draining(),
                    0,
                    0,
                    0,
                    0,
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
                    seen,
                    Optional.empty(),
                    Optional.of(new OtherNode.Hint(
                            facts(),
                            new Candidate("127.0.0.1", 7443),
                            labels,
                            Set.of(DESK),
                            hints,
                            0,
                            Map.of(),
                            Set.of("gateway"),
                            "",
                            Instant.EPOCH)));
        }
    }

    static final App APP = new App(
            DESK,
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

    /// of every node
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
        public Optional<String> countedWith(Owner user) {
            return rules.countedWith(Set.of("people"));
        }
    };

    /// this week, by user
    final QuotaGrants grants = new GrantStore(Stores.map(GrantStore.TYPE), Accounts.BY_NAME);
    final Map<String, Duration> used = new ConcurrentHashMap<>();
    static final Instant WEEK_ENDS = Instant.parse("2100-01-04T00:00:00Z");

    /// everybody is in the group `people`
    volatile GroupRules rules = GroupRules.NONE;

    private final Map<NodeName, Node> byName = new ConcurrentHashMap<>();
    final List<Node> nodes = new ArrayList<>();
    private final Function<NodeName, Homes> homesOf;
    private long version;

    /// @param places of each node
    PlaceLab(int... places) {
        this(_ -> Homes.SHARED, places);
    }

    PlaceLab(Function<NodeName, Homes> homesOf, int... places) {
        this.homesOf = homesOf;
        for (int each : places) {
            Node node = new Node(nodes.size() + 1, each);
            nodes.add(node);
            byName.put(node.name, node);
        }
        gossip();
    }

    Node node(int number) {
        return nodes.get(number - 1);
    }

    /// Everybody hears of everybody as they are now.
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
        if (node.silent) {
            TimeUnit.MILLISECONDS.sleep(50);
            throw new IOException("silent");
        }
        return node.answers.answer(call);
    }

    static SessionKey key(String user) {
        return new SessionKey(new UserId(user), DESK, SessionKey.DEFAULT_NAME);
    }

    static SessionRequest now(String user, String ticket) {
        return SessionRequest.now(key(user), new RequestId(ticket));
    }

    static SessionRequest waiting(String user, String ticket) {
        return new SessionRequest(key(user), new RequestId(ticket), Optional.empty(), false, true);
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.board.close());
    }
}
