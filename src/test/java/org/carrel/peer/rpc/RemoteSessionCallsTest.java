package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.WaitingNodes;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.kind.KindId;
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
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.PeerCallRegistry;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.peer.transport.PeerUnavailableException;
import org.carrel.session.Progress;
import org.carrel.session.StartResult;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.session.access.SessionRoute;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FreePort;
import org.carrel.support.FullProtocol;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests following another node's sessions and calling that node over a peer connection.
class RemoteSessionCallsTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private static final Principal ADA = new Principal(new UserId("ada"), Set.of("stats"), Set.of(Scope.USE));

    @TempDir
    private Path temp;

    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private final FakeNode node = new FakeNode() {
        private Metadata present = Metadata.NONE;

        @Override
        public synchronized Metadata change(Metadata.Change change) {
            present = present.with(change);
            return present;
        }

        @Override
        public void drain(boolean on) {
            drained.complete(on);
        }

        @Override
        public ServiceStatus service(AppId app, long from) {
            return new ServiceStatus(
                    ServiceStatus.State.INSTALLING, "", Optional.empty(), List.of("line " + from), from + 1);
        }
    };
    private final RecordingLease lease = new RecordingLease();
    private final FakeAgent localAgent = new FakeAgent(0);
    private final AtomicInteger peerListReads = new AtomicInteger();
    private volatile List<InetSocketAddress> listedPeers;
    private PeerClusterFixture lab;
    private ClusterTrust owner;
    private NodeServer server;
    private PeerServer peerServer;
    private PeerCalls calls;
    private PeerSessionViews neighbours;
    private ClusterAdmission admission;
    private RemoteNodes others;

    @BeforeEach
    void open() throws Exception {
        lab = new PeerClusterFixture(temp);
        owner = lab.node("owner", ClusterKeyFixture.BOTH_ROLES);
        ClusterTrust gateway = lab.node("gateway", ClusterKeyFixture.BOTH_ROLES);
        server = lab.server(owner, agent, node, this::admit, lab.auth(owner, _ -> Optional.empty()));
        // This port stays reserved for the test while the peer server is closed.
        InetSocketAddress at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());
        peerServer = lab.closeLater(new PeerServer(
                at,
                PeerServerLimits.DEFAULT,
                owner,
                this::admit,
                agent,
                server,
                Optional.empty(),
                OptionalInt.empty()));
        calls = lab.closeLater(new PeerCalls(gateway, Duration.ofSeconds(1)));
        listedPeers = List.of(peerServer.address());
        neighbours = lab.closeLater(new PeerSessionViews(
                gateway.node(),
                localAgent,
                () -> {
                    peerListReads.incrementAndGet();
                    return listedPeers;
                },
                calls,
                UserStatuses.NONE,
                InstantSource.system()));
        admission = lab.closeLater(
                new ClusterAdmission(accessRequest -> new Verdict.Absent(), neighbours, calls, UserStatuses.NONE));
        others = new RemoteNodes(calls, neighbours, localAgent, FullProtocol.PROTOCOL);
        Await.until("the neighbour answers", () -> neighbours.respondingPeers().contains(peerServer.address()));
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    @Test
    void the_peer_port_lists_another_node_while_that_node_is_connected() throws Exception {
        ClusterTrust third = lab.node("third", ClusterKeyFixture.BOTH_ROLES);
        try (PeerCalls own = new PeerCalls(owner);
                PeerCalls other = new PeerCalls(third)) {
            for (PeerCalls caller : List.of(own, other))
                new RemoteNode(FullProtocol.PROTOCOL, caller, neighbours, peerServer.address()).drain(false);
            assertThat(peerServer.connectionAges()).containsKey(third.node()).doesNotContainKey(owner.node());
        }
        Await.until("the connection is gone", () -> !peerServer.connectionAges().containsKey(third.node()));
    }

    @Test
    void a_gateway_that_has_not_rejoined_yet_queries_the_former_members_that_respond() throws Exception {
        NodeName responding = FakeAgent.NODE;
        NodeName down = new NodeName("down");
        View rejoining = new View(1, Map.of(), Map.of(), List.of(), Map.of(), Set.of(responding, down));
        ViewPublisher members = lab.closeLater(new ViewPublisher());
        members.publish(rejoining);
        Nodes nodes = new WaitingNodes(
                new RemoteNodes(calls, neighbours, members, FullProtocol.PROTOCOL), members::current, JoinWait.NONE);
        var responses = nodes.all(rejoining, Duration.ofSeconds(30), it -> it.service(new AppId("r"), 0));
        assertThat(responses.answers()).containsOnlyKeys(responding);
        assertThat(responses.unreachable()).containsExactly(down);
        assertThatThrownBy(() -> others.at(responding)).hasMessageContaining("is unknown");
    }

    @Test
    void a_gateway_shows_a_drain_as_soon_as_it_is_confirmed() throws Exception {
        int port = peerServer.address().getPort();
        OtherNode before = TestMembers.node(2, OtherNode.State.UP, port, Metadata.NONE);
        OtherNode after = TestMembers.draining(2, port);
        ViewPublisher members = lab.closeLater(new ViewPublisher());
        members.publish(new View(1, Map.of(), Map.of(), List.of(), Map.of(before.name(), before)));
        PeerSessionViews views = lab.closeLater(new PeerSessionViews(
                new NodeId("0000000000000001"), members, List::of, calls, UserStatuses.NONE, InstantSource.system()));
        // The delay stands for the gossip.
        var gossip = drained.thenRunAsync(
                () -> members.publish(new View(2, Map.of(), Map.of(), List.of(), Map.of(after.name(), after))),
                CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS));
        new RemoteNodes(calls, views, members, FullProtocol.PROTOCOL)
                .at(before.name())
                .drain(true);
        assertThat(views.current().others()).containsValue(after);
        gossip.get();
    }

    @Test
    void the_sessions_node_admits_the_user_and_receives_activity_reports() throws Exception {
        Session session = startSession();
        Verdict verdict = admission.admit(new AccessRequest(session.id(), ADA, Traffic.WEBSOCKET));
        assertThat(verdict).isInstanceOf(Verdict.Open.class);
        Verdict.Open open = (Verdict.Open) verdict;
        assertThat(open.carrier()).isInstanceOf(SessionRoute.Remote.class);
        assertThat(open.rules()).isEqualTo(ProxyRules.PLAIN);
        assertThat(open.inject()).containsExactly(new Header("X-Secret", "s"));
        open.lease().connections(2);
        open.lease().recordInput(10);
        Await.until("the use is reported", () -> lease.connections == 2 && lease.input > 0);
        open.lease().connections(-1);
        Await.until("the change is reported", () -> lease.connections == 1);
        assertThat(open.lease().stillAllowed()).isTrue();
        lease.allowed = false;
        Await.until("the end is heard of", () -> !open.lease().stillAllowed());
        assertThat(lease.closed).isTrue();
    }

    @Test
    void closing_a_lease_also_closes_it_on_the_sessions_node() throws Exception {
        Session session = startSession();
        Verdict.Open open = (Verdict.Open) admission.admit(new AccessRequest(session.id(), ADA, Traffic.HTTP));
        open.lease().close();
        Await.until("the owner hears of it", () -> lease.closed);
    }

    @Test
    void remote_samples_are_visible_without_changing_the_view_version() throws Exception {
        Session session = startSession();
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
    void an_unreachable_nodes_sessions_stay_listed_but_admit_no_requests() throws Exception {
        Session session = startSession();
        peerServer.close();
        Await.until("it is found silent", () -> neighbours.respondingPeers().isEmpty());
        assertThat(neighbours.current().session(session.id())).isPresent();
        assertThat(admission.admit(new AccessRequest(session.id(), ADA, Traffic.HTTP)))
                .isInstanceOf(Verdict.Unreachable.class);
    }

    /// Membership keeps probing the node, and discards the connection after each failed probe.
    @Test
    void repeated_probes_do_not_make_an_offline_node_count_as_starting() throws Exception {
        peerServer.close();
        Await.until("it is found silent", () -> neighbours.respondingPeers().isEmpty());
        Await.until("a start would be over", () -> !calls.isStarting(peerServer.address()));
        calls.forget(peerServer.address());
        assertThat(catchThrowable(() ->
                        calls.call(peerServer.address(), "/claim", Role.ALL, "", Object.class, Duration.ofSeconds(30))))
                .isInstanceOf(IOException.class);
        assertThat(calls.isStarting(peerServer.address())).isFalse();
    }

    @Test
    void a_node_that_listens_again_but_does_not_respond_yet_counts_as_starting() throws Exception {
        calls = lab.closeLater(new PeerCalls(lab.node("patient", ClusterKeyFixture.BOTH_ROLES)));
        int port = peerServer.address().getPort();
        peerServer.close();
        assertThat(catchThrowable(() -> ask(Duration.ofSeconds(30)))).isInstanceOf(PeerUnavailableException.class);
        try (ServerSocket listening = new ServerSocket()) {
            listening.setReuseAddress(true);
            listening.bind(new InetSocketAddress(peerServer.address().getAddress(), port));
            assertThat(catchThrowable(() -> ask(Duration.ofMillis(100)))).isInstanceOf(PeerUnavailableException.class);
        }
    }

    /// On a busy machine, an upgrade takes long enough for membership to mark the node as unreachable.
    @Test
    void a_restarted_node_receives_admission_calls_before_it_has_reported_its_sessions() throws Exception {
        Session session = startSession();
        calls = lab.closeLater(
                new PeerCalls(lab.node("patient", ClusterKeyFixture.BOTH_ROLES), Duration.ofMinutes(30)));
        ViewPublisher members = lab.closeLater(new ViewPublisher());
        members.publish(new View(
                1,
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(session.node(), memberWithPeerAddress(owner.node(), OtherNode.State.UNREACHABLE))));
        List<InetSocketAddress> peers = List.of(peerServer.address());
        neighbours = lab.closeLater(new PeerSessionViews(
                new NodeId("0000000000000009"),
                members,
                () -> peers,
                calls,
                UserStatuses.NONE,
                InstantSource.system()));
        admission =
                lab.closeLater(new ClusterAdmission(_ -> new Verdict.Absent(), neighbours, calls, UserStatuses.NONE));
        awaitReplicated(session);

        peerServer.close();
        Await.until("it is found silent", () -> neighbours.respondingPeers().isEmpty());
        Await.until("it is taken for one that starts", () -> calls.isStarting(peers.getFirst()));
        PeerCallRegistry noSessionsYet =
                path -> path.equals(NodeCalls.SESSIONS.path()) ? Optional.empty() : server.find(path);
        lab.closeLater(new PeerServer(
                peers.getFirst(),
                PeerServerLimits.DEFAULT,
                owner,
                this::admit,
                agent,
                noSessionsYet,
                Optional.empty(),
                OptionalInt.empty()));
        NodeCalls.LEASES.sendWithRetry(
                calls, peers.getFirst(), new NodeMessages.Leases(List.of()), Duration.ofSeconds(30));

        assertThat(admission.admit(new AccessRequest(session.id(), ADA, Traffic.HTTP)))
                .isInstanceOf(Verdict.Open.class);
    }

    private Object ask(Duration timeout) throws Exception {
        return calls.call(peerServer.address(), "/claim", Role.ALL, "", Object.class, timeout);
    }

    /// The node's peer address is in the settings, so the node is still polled.
    @Test
    void the_sessions_of_a_removed_node_are_dropped_until_the_node_returns() throws Exception {
        Session session = startSession();
        OtherNode there = member(owner.node(), OtherNode.State.UP);
        localAgent.putMember(there);
        peerServer.close();
        Await.until("it is found silent", () -> neighbours.respondingPeers().isEmpty());
        localAgent.putMember(member(owner.node(), OtherNode.State.UNREACHABLE));
        assertThat(neighbours.current().session(session.id())).isPresent();
        localAgent.removeMember(there.name());
        Await.until(
                "it is forgotten",
                () -> neighbours.current().session(session.id()).isEmpty());
        assertThat(neighbours.peerOf(session.id())).isEmpty();
        lab.closeLater(new PeerServer(
                peerServer.address(),
                PeerServerLimits.DEFAULT,
                owner,
                this::admit,
                agent,
                server,
                Optional.empty(),
                OptionalInt.empty()));
        awaitReplicated(session);
    }

    /// A restarted pod has a new address.
    @Test
    @Tag("slow")
    void the_sessions_of_a_member_stay_known_while_its_address_changes() throws Exception {
        Session session = startSession();
        localAgent.putMember(member(owner.node(), OtherNode.State.UP));
        peerServer.close();
        Await.until(
                "the node does not respond", () -> neighbours.respondingPeers().isEmpty());
        InetSocketAddress moved = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());
        listedPeers = List.of(moved);
        int reads = peerListReads.get();
        Await.until("the new list has taken effect", () -> peerListReads.get() >= reads + 2);
        assertThat(neighbours.current().session(session.id())).isPresent();

        listenAt(moved);
        Await.until("the node responds", () -> neighbours.respondingPeers().contains(moved));
        assertThat(neighbours.peerOf(session.id())).contains(moved);
    }

    /// A call to a deleted pod can hang until after the new pod has reported its sessions.
    @Test
    @Tag("slow")
    void a_former_address_is_forgotten_if_it_fails_after_the_new_one_responds() throws Exception {
        localAgent.putMember(member(owner.node(), OtherNode.State.UP));
        InetSocketAddress former = peerServer.address();
        InetSocketAddress moved = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());
        Await.until("the first report", () -> neighbours.respondingPeers().contains(former));
        listenAt(moved);
        listedPeers = List.of(moved);
        Await.until("the node responds", () -> neighbours.respondingPeers().contains(moved));
        Session lost = new Session(
                new SessionId("b".repeat(16)),
                new SessionKey(new UserId("ada"), new AppId("faithful"), "lost"),
                new KindId("shiny"),
                Resources.NONE,
                new NodeName("n1"),
                Instant.EPOCH,
                new SessionState.Reserved(Instant.EPOCH, 0));
        neighbours.learn(former, lost);

        peerServer.close();
        Await.until(
                "the lost session leaves the view",
                () -> neighbours.current().session(lost.id()).isEmpty());
    }

    private void listenAt(InetSocketAddress address) throws Exception {
        lab.closeLater(new PeerServer(
                address,
                PeerServerLimits.DEFAULT,
                owner,
                this::admit,
                agent,
                server,
                Optional.empty(),
                OptionalInt.empty()));
    }

    /// The first TLS handshake of a process is slow on a busy machine. A gateway starts serving only after it has
    /// polled the other nodes.
    @Test
    @Tag("slow")
    void a_peer_with_a_slow_handshake_is_retried_before_it_counts_as_polled() throws Exception {
        try (ServerSocketChannel slow = ServerSocketChannel.open()) {
            slow.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            List<InetSocketAddress> peers = List.of((InetSocketAddress) slow.getLocalAddress());
            PeerSessionViews asking = lab.closeLater(new PeerSessionViews(
                    owner.node(), localAgent, () -> peers, calls, UserStatuses.NONE, InstantSource.system()));
            asking.awaitFirstPoll(System.nanoTime() + Duration.ofMinutes(1).toNanos());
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
    void metadata_and_service_status_are_available_over_the_peer_connection() throws Exception {
        NodeName there = new NodeName("there");
        localAgent.putMember(memberWithPeerAddress(new NodeId("0000000000000007"), OtherNode.State.UP));
        Node remote = others.at(there);
        assertThat(remote.change(Metadata.Change.set("rack", "b2")).entries()).containsExactly(Map.entry("rack", "b2"));
        assertThat(remote.change(Metadata.Change.NOTHING).entries()).containsExactly(Map.entry("rack", "b2"));
        assertThat(remote.change(Metadata.Change.remove("rack")).entries()).isEmpty();
        for (int i = 0; i < Metadata.MAX_ENTRIES; i++) remote.change(Metadata.Change.set("k" + i, ""));
        assertThat(catchThrowable(() -> remote.change(Metadata.Change.set("one-more", ""))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at most 64");
        assertThat(catchThrowable(() -> others.at(new NodeName("nobody")))).isInstanceOf(IOException.class);
        assertThat(remote.service(new AppId("site"), 7))
                .isEqualTo(
                        new ServiceStatus(ServiceStatus.State.INSTALLING, "", Optional.empty(), List.of("line 7"), 8));
    }

    /// Returns a cluster member that advertises the peer address of the test server.
    private OtherNode memberWithPeerAddress(NodeId id, OtherNode.State state) {
        return new OtherNode(
                id,
                new NodeName("there"),
                "127.0.0.1:7444",
                state,
                Optional.empty(),
                Optional.of(new OtherNode.Hint(
                        FACTS,
                        new Candidate("127.0.0.1", peerServer.address().getPort()),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        0,
                        Map.of(),
                        Set.of(),
                        "",
                        FakeAgent.NOW)));
    }

    private static final NodeFacts FACTS =
            NodeFacts.empty(new NodeName("there"), "test", FakeAgent.NOW, new Capacity(Resources.NONE, 0, 1));

    @Test
    void the_peer_server_rejects_malformed_calls_and_keeps_serving() throws Exception {
        for (Object body : List.of("text", 7, List.of(), Map.of("session", "../x", "user", "ada", "kind", "http")))
            assertThat(catchThrowable(
                            () -> raw("/v1/admit").send(calls, peerServer.address(), body, Duration.ofSeconds(5))))
                    .isInstanceOf(IOException.class);
        assertThat(catchThrowable(
                        () -> raw("/v1/shell").send(calls, peerServer.address(), Map.of(), Duration.ofSeconds(5))))
                .hasMessageContaining("404");
        startSession();
    }

    private static NodeCall<Object, Object> raw(String path) {
        return new NodeCall<>(path, Role.ALL, Role.ALL, Object.class, Object.class, (_, _, asked) -> asked);
    }

    @Test
    void every_session_state_and_end_reason_is_replicated_unchanged() throws Exception {
        Session session = startSession();
        agent.advanceTo(session.id(), Progress.Stage.QUEUED, 4);
        awaitReplicated(session);
        agent.advanceTo(session.id(), Progress.Stage.STARTING, 0);
        awaitReplicated(session);
        agent.ready(session.id());
        awaitReplicated(session);
        for (var end : List.of(
                End.Idle.because(Message.plain("it was idle")),
                new End.Exited(137, List.of("a", "b")),
                new End.Failed(Message.plain("no R"), List.of()),
                End.Lost.because(Message.plain("the machine stopped")))) {
            agent.end(session.id(), end);
            awaitReplicated(session);
        }
    }

    private void awaitReplicated(Session session) throws Exception {
        Await.until(
                "the neighbour tells it",
                () -> neighbours
                        .current()
                        .session(session.id())
                        .equals(agent.current().session(session.id())));
    }

    private Session startSession() throws Exception {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("faithful"), "far");
        Session session = ((StartResult.Granted) agent.startSession(key, new RequestId("r"))).session();
        agent.ready(session.id());
        awaitReplicated(session);
        return agent.current().session(session.id()).orElseThrow();
    }

    private Verdict admit(AccessRequest accessRequest) {
        boolean owned = agent.current()
                .session(accessRequest.session())
                .filter(session -> session.owner().equals(accessRequest.by().user()))
                .isPresent();
        if (!owned) return new Verdict.Absent();
        return new Verdict.Open(new Endpoint.Tcp(1), ProxyRules.PLAIN, List.of(new Header("X-Secret", "s")), lease);
    }

    private static final class RecordingLease implements Lease {
        private volatile int connections;
        private volatile long input;
        private volatile boolean allowed = true;
        private volatile boolean closed;

        @Override
        public void recordInput(long bytes) {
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

    /// This happens when a machine is cloned with its disk and does not know that it is a clone.
    @Test
    void routes_to_the_node_with_the_live_session_if_two_nodes_report_the_same_id() throws Exception {
        FakeAgent copy = FakeAgent.withApps();
        FakeAgent original = FakeAgent.withApps();
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("faithful"), "default");
        Session lives = ((StartResult.Granted) original.startSession(key, new RequestId("once"))).session();
        Session ended = ((StartResult.Granted) copy.startSession(key, new RequestId("once"))).session();
        assertThat(lives.id()).isEqualTo(ended.id());
        copy.end(ended.id(), End.Lost.because(Message.plain("its program was gone")));
        for (List<FakeAgent> order : List.of(List.of(copy, original), List.of(original, copy))) {
            List<InetSocketAddress> peers = new ArrayList<>();
            for (FakeAgent each : order) peers.add(openPeerServer(each).address());
            InetSocketAddress where = peers.get(order.indexOf(original));
            try (PeerSessionViews both = new PeerSessionViews(
                    lab.node("third", ClusterKeyFixture.BOTH_ROLES).node(),
                    localAgent,
                    () -> peers,
                    calls,
                    UserStatuses.NONE,
                    InstantSource.system())) {
                Await.until("both are known", () -> both.respondingPeers().size() == 2);
                assertThat(both.peerOf(lives.id())).contains(where);
                assertThat(both.current().sessions().get(lives.id())).isEqualTo(lives);
            }
        }
    }

    private PeerServer openPeerServer(FakeAgent which) throws IOException {
        ClusterTrust node = lab.node("node" + System.identityHashCode(which), ClusterKeyFixture.BOTH_ROLES);
        PeerCallRegistry sessions = lab.server(node, which);
        return lab.openPeerServer(node, PeerServerLimits.DEFAULT, this::admit, which, sessions);
    }
}
