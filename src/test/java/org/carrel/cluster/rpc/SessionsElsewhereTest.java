package org.carrel.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.Node;
import org.carrel.cluster.transport.Calls;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.Lab;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.transport.Unavailable;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.domain.app.AppId;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.session.Begun;
import org.carrel.session.Progress;
import org.carrel.session.ServiceStatus;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Carrier;
import org.carrel.session.access.Lease;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FreePort;
import org.carrel.support.FullProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What becomes known of another node through its door, and what is asked of it there.
class SessionsElsewhereTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private static final Principal ADA = new Principal(new UserId("ada"), Set.of("stats"), Set.of(Scope.USE));

    @TempDir
    private Path temp;

    private final FakeNode node = new FakeNode() {
        private Metadata present = Metadata.NONE;

        @Override
        public synchronized Metadata change(Metadata.Change change) {
            present = present.with(change);
            return present;
        }

        @Override
        public ServiceStatus service(AppId app, long from) {
            return new ServiceStatus(
                    ServiceStatus.State.INSTALLING, "", Optional.empty(), List.of("line " + from), from + 1);
        }
    };
    private final SeenLease seen = new SeenLease();
    private final FakeAgent mine = new FakeAgent(0);
    private PeerLab lab;
    private Trust owner;
    private NodeServer server;
    private Door door;
    private PeerCalls calls;
    private Neighbours neighbours;
    private ClusterAdmission gate;
    private RemoteNodes others;

    @BeforeEach
    void open() throws Exception {
        lab = new PeerLab(temp);
        owner = lab.node("owner", Lab.BOTH);
        Trust gateway = lab.node("gateway", Lab.BOTH);
        server = lab.server(owner, agent, node, this::admit, lab.auth(owner, _ -> Optional.empty()));
        // a port that stays this test's while the door is closed
        InetSocketAddress at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());
        door = lab.keep(Door.open(at, DoorLimits.DEFAULT, owner, this::admit, agent, server));
        calls = lab.keep(new PeerCalls(gateway, Duration.ofSeconds(1)));
        List<InetSocketAddress> doors = List.of(door.address());
        neighbours = lab.keep(new Neighbours(
                gateway.node(), mine, lab.lookout(), () -> doors, calls, UserStatuses.NONE, InstantSource.system()));
        gate = lab.keep(
                new ClusterAdmission(accessRequest -> new Verdict.Absent(), neighbours, calls, UserStatuses.NONE));
        others = new RemoteNodes(calls, neighbours, mine, FullProtocol.PROTOCOL);
        Await.until("the neighbour answers", () -> neighbours.doors().contains(door.address()));
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    @Test
    void the_owner_admits_and_hears_how_its_session_is_used() throws Exception {
        Session session = started();
        Verdict verdict = gate.admit(new AccessRequest(session.id(), ADA, Traffic.WEBSOCKET));
        assertThat(verdict).isInstanceOf(Verdict.Open.class);
        Verdict.Open open = (Verdict.Open) verdict;
        assertThat(open.carrier()).isInstanceOf(Carrier.Far.class);
        assertThat(open.rules()).isEqualTo(ProxyRules.PLAIN);
        assertThat(open.inject()).containsExactly(new Header("X-Secret", "s"));
        open.lease().connections(2);
        open.lease().sawInput(10);
        Await.until("the use is reported", () -> seen.connections == 2 && seen.input > 0);
        open.lease().connections(-1);
        Await.until("the change is reported", () -> seen.connections == 1);
        assertThat(open.lease().stillAllowed()).isTrue();
        seen.allowed = false;
        Await.until("the end is heard of", () -> !open.lease().stillAllowed());
        assertThat(seen.closed).isTrue();
    }

    @Test
    void a_lease_that_is_closed_is_closed_at_its_owner() throws Exception {
        Session session = started();
        Verdict.Open open = (Verdict.Open) gate.admit(new AccessRequest(session.id(), ADA, Traffic.HTTP));
        open.lease().close();
        Await.until("the owner hears of it", () -> seen.closed);
    }

    @Test
    void what_its_node_observes_of_a_session_is_seen_here_and_is_no_news_of_sessions() throws Exception {
        Session session = started();
        Await.until(
                "it is told of",
                () -> neighbours.current().session(session.id()).isPresent());
        agent.observe(session.id(), 42, new IdleVerdict.Keep("it works", Instant.MAX));
        long version = neighbours.current().version();
        Await.until(
                "it is seen",
                () -> neighbours
                        .current()
                        .sample(session.id())
                        .filter(it -> it.cpuPercent() == 42)
                        .isPresent());
        assertThat(neighbours.current().version()).isEqualTo(version);
    }

    @Test
    void a_node_that_fell_silent_keeps_its_sessions_and_lets_nobody_in() throws Exception {
        Session session = started();
        door.close();
        Await.until("it is found silent", () -> neighbours.doors().isEmpty());
        assertThat(neighbours.current().session(session.id())).isPresent();
        assertThat(gate.admit(new AccessRequest(session.id(), ADA, Traffic.HTTP)))
                .isInstanceOf(Verdict.Unreachable.class);
    }

    /// Membership goes on looking for it, and keeps no connection where it finds nobody.
    @Test
    void a_node_that_stays_away_is_not_taken_for_one_that_starts_each_time_it_is_looked_for() throws Exception {
        door.close();
        Await.until("it is found silent", () -> neighbours.doors().isEmpty());
        Await.until("a start would be over", () -> !calls.isStarting(door.address()));
        calls.forget(door.address());
        assertThat(catchThrowable(
                        () -> calls.call(door.address(), "/claim", Role.ALL, "", Object.class, Duration.ofSeconds(30))))
                .isInstanceOf(IOException.class);
        assertThat(calls.isStarting(door.address())).isFalse();
    }

    @Test
    void a_node_that_listens_again_and_does_not_answer_yet_is_still_starting() throws Exception {
        calls = lab.keep(new PeerCalls(lab.node("patient", Lab.BOTH)));
        int port = door.address().getPort();
        door.close();
        assertThat(catchThrowable(() -> ask(Duration.ofSeconds(30)))).isInstanceOf(Unavailable.class);
        try (ServerSocket listening = new ServerSocket()) {
            listening.setReuseAddress(true);
            listening.bind(new InetSocketAddress(door.address().getAddress(), port));
            assertThat(catchThrowable(() -> ask(Duration.ofMillis(100)))).isInstanceOf(Unavailable.class);
        }
    }

    /// On a busy machine an upgrade takes long enough for membership to give the node up.
    @Test
    void a_node_that_is_back_is_asked_before_it_has_told_its_sessions() throws Exception {
        Session session = started();
        calls = lab.keep(new PeerCalls(lab.node("patient", Lab.BOTH), Duration.ofMinutes(30)));
        ViewBoard members = lab.keep(new ViewBoard());
        members.publish(new View(
                1,
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(session.node(), atTheDoor(owner.node(), OtherNode.State.UNREACHABLE))));
        List<InetSocketAddress> doors = List.of(door.address());
        neighbours = lab.keep(new Neighbours(
                new NodeId("0000000000000009"),
                members,
                lab.lookout(),
                () -> doors,
                calls,
                UserStatuses.NONE,
                InstantSource.system()));
        gate = lab.keep(new ClusterAdmission(_ -> new Verdict.Absent(), neighbours, calls, UserStatuses.NONE));
        same(session);

        door.close();
        Await.until("it is found silent", () -> neighbours.doors().isEmpty());
        Await.until("it is taken for one that starts", () -> calls.isStarting(doors.getFirst()));
        Calls noSessionsYet = path -> path.equals(NodeCalls.SESSIONS.path()) ? Optional.empty() : server.find(path);
        lab.keep(Door.open(doors.getFirst(), DoorLimits.DEFAULT, owner, this::admit, agent, noSessionsYet));
        NodeCalls.LEASES.askAgain(calls, doors.getFirst(), new Words.Leases(List.of()), Duration.ofSeconds(30));

        assertThat(gate.admit(new AccessRequest(session.id(), ADA, Traffic.HTTP)))
                .isInstanceOf(Verdict.Open.class);
    }

    private Object ask(Duration patience) throws Exception {
        return calls.call(door.address(), "/claim", Role.ALL, "", Object.class, patience);
    }

    /// Its door is named by the settings, so it is asked on.
    @Test
    void what_the_cluster_has_forgotten_is_known_no_more_until_it_is_back() throws Exception {
        Session session = started();
        OtherNode there = member(owner.node(), OtherNode.State.UP);
        mine.sees(there);
        door.close();
        Await.until("it is found silent", () -> neighbours.doors().isEmpty());
        mine.sees(member(owner.node(), OtherNode.State.UNREACHABLE));
        assertThat(neighbours.current().session(session.id())).isPresent();
        mine.seesNoMore(there.name());
        Await.until(
                "it is forgotten",
                () -> neighbours.current().session(session.id()).isEmpty());
        assertThat(neighbours.holding(session.id())).isEmpty();
        lab.keep(Door.open(door.address(), DoorLimits.DEFAULT, owner, this::admit, agent, server));
        same(session);
    }

    /// A program's first handshake takes long on a busy machine, and a gateway serves when it has heard the others.
    @Test
    @Tag("slow")
    void a_door_that_is_slow_with_its_handshake_is_tried_again_before_it_counts_as_asked() throws Exception {
        try (ServerSocketChannel slow = ServerSocketChannel.open()) {
            slow.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            List<InetSocketAddress> doors = List.of((InetSocketAddress) slow.getLocalAddress());
            Neighbours asking = lab.keep(new Neighbours(
                    owner.node(), mine, lab.lookout(), () -> doors, calls, UserStatuses.NONE, InstantSource.system()));
            asking.awaitAsked(System.nanoTime() + Duration.ofMinutes(1).toNanos());
            try (SocketChannel first = slow.accept();
                    SocketChannel second = slow.accept()) {
                assertThat(first).isNotNull();
                assertThat(second).isNotNull();
            }
        }
    }

    private OtherNode member(NodeId id, OtherNode.State state) {
        return new OtherNode(id, new NodeName("there"), "127.0.0.1:7444", state, Optional.empty(), Optional.empty());
    }

    @Test
    void metadata_and_services_are_reached_through_the_door() throws Exception {
        NodeName there = new NodeName("there");
        mine.sees(atTheDoor(new NodeId("0000000000000007"), OtherNode.State.UP));
        Node far = others.at(there);
        assertThat(far.change(Metadata.Change.set("rack", "b2")).entries()).containsExactly(Map.entry("rack", "b2"));
        assertThat(far.change(Metadata.Change.NOTHING).entries()).containsExactly(Map.entry("rack", "b2"));
        assertThat(far.change(Metadata.Change.remove("rack")).entries()).isEmpty();
        for (int i = 0; i < Metadata.MOST; i++) far.change(Metadata.Change.set("k" + i, ""));
        assertThat(catchThrowable(() -> far.change(Metadata.Change.set("one-more", ""))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at most 64");
        assertThat(catchThrowable(() -> others.at(new NodeName("nobody")))).isInstanceOf(IOException.class);
        assertThat(far.service(new AppId("site"), 7))
                .isEqualTo(
                        new ServiceStatus(ServiceStatus.State.INSTALLING, "", Optional.empty(), List.of("line 7"), 8));
    }

    /// A member that has said where its door is.
    private OtherNode atTheDoor(NodeId id, OtherNode.State state) {
        return new OtherNode(
                id,
                new NodeName("there"),
                "127.0.0.1:7444",
                state,
                Optional.empty(),
                Optional.of(new OtherNode.Hint(
                        FACTS,
                        new Candidate("127.0.0.1", door.address().getPort()),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        0,
                        Map.of(),
                        Set.of(),
                        "",
                        FakeAgent.NOW)));
    }

    private static final NodeFacts FACTS = new NodeFacts(
            new NodeName("there"),
            "test",
            FakeAgent.NOW,
            new Capacity(Resources.NONE, 0, 1),
            Resources.NONE,
            0,
            0,
            0,
            false,
            0,
            0,
            0,
            0,
            "",
            Metadata.NONE,
            List.of());

    @Test
    void senseless_calls_are_refused_and_the_door_goes_on() throws Exception {
        for (Object words : List.of("text", 7, List.of(), Map.of("session", "../x", "user", "ada", "kind", "http")))
            assertThat(catchThrowable(() -> raw("/v1/admit").ask(calls, door.address(), words, Duration.ofSeconds(5))))
                    .isInstanceOf(IOException.class);
        assertThat(catchThrowable(() -> raw("/v1/shell").ask(calls, door.address(), Map.of(), Duration.ofSeconds(5))))
                .hasMessageContaining("404");
        started();
    }

    private static NodeCall<Object, Object> raw(String path) {
        return new NodeCall<>(path, Role.ALL, Role.ALL, Object.class, Object.class, (_, _, asked) -> asked);
    }

    @Test
    void every_state_and_end_of_a_session_comes_over_as_it_is() throws Exception {
        Session session = started();
        agent.reach(session.id(), Progress.Stage.QUEUED, 4);
        same(session);
        agent.reach(session.id(), Progress.Stage.STARTING, 0);
        same(session);
        agent.ready(session.id());
        same(session);
        for (var end : List.of(
                new End.Idle("it was idle"),
                new End.Exited(137, List.of("a", "b")),
                new End.Failed("no R", List.of()),
                new End.Lost("the machine stopped"))) {
            agent.end(session.id(), end);
            same(session);
        }
    }

    private void same(Session session) throws Exception {
        Await.until(
                "the neighbour tells it",
                () -> neighbours
                        .current()
                        .session(session.id())
                        .equals(agent.current().session(session.id())));
    }

    private Session started() throws Exception {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("faithful"), "far");
        Session session = ((Begun.Granted) agent.begin(key, new RequestId("r"))).session();
        agent.ready(session.id());
        same(session);
        return agent.current().session(session.id()).orElseThrow();
    }

    private Verdict admit(AccessRequest accessRequest) {
        boolean owned = agent.current()
                .session(accessRequest.session())
                .filter(session -> session.owner().equals(accessRequest.by().user()))
                .isPresent();
        if (!owned) return new Verdict.Absent();
        return new Verdict.Open(new Endpoint.Tcp(1), ProxyRules.PLAIN, List.of(new Header("X-Secret", "s")), seen);
    }

    private static final class SeenLease implements Lease {
        private volatile int connections;
        private volatile long input;
        private volatile boolean allowed = true;
        private volatile boolean closed;

        @Override
        public void sawInput(long bytes) {
            input += bytes;
        }

        @Override
        public void connections(int change) {
            connections += change;
        }

        @Override
        public boolean stillAllowed() {
            return allowed;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /// A machine that was cloned with its disk, and still is itself by all it knows.
    @Test
    void of_two_nodes_that_tell_of_one_session_the_one_where_it_lives_is_asked() throws Exception {
        FakeAgent copy = FakeAgent.withApps();
        FakeAgent original = FakeAgent.withApps();
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("faithful"), "default");
        Session lives = ((Begun.Granted) original.begin(key, new RequestId("once"))).session();
        Session ended = ((Begun.Granted) copy.begin(key, new RequestId("once"))).session();
        assertThat(lives.id()).isEqualTo(ended.id());
        copy.end(ended.id(), new End.Lost("its program was gone"));
        for (List<FakeAgent> order : List.of(List.of(copy, original), List.of(original, copy))) {
            List<InetSocketAddress> doors = new ArrayList<>();
            for (FakeAgent each : order) doors.add(doorOf(each).address());
            InetSocketAddress where = doors.get(order.indexOf(original));
            try (Neighbours both = new Neighbours(
                    lab.node("third", Lab.BOTH).node(),
                    mine,
                    lab.lookout(),
                    () -> doors,
                    calls,
                    UserStatuses.NONE,
                    InstantSource.system())) {
                Await.until("both are known", () -> both.doors().size() == 2);
                assertThat(both.holding(lives.id())).contains(where);
                assertThat(both.current().sessions().get(lives.id())).isEqualTo(lives);
            }
        }
    }

    private Door doorOf(FakeAgent which) throws IOException {
        Trust node = lab.node("node" + System.identityHashCode(which), Lab.BOTH);
        Calls sessions = lab.server(node, which);
        return lab.door(node, DoorLimits.DEFAULT, this::admit, which, sessions);
    }
}
