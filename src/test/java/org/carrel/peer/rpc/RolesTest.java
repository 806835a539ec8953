package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.json.Json;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.LegacyCourses;
import org.carrel.feature.homes.legacy.LegacyHomes;
import org.carrel.feature.homes.service.HomeCalls;
import org.carrel.feature.homes.service.ReplicaCalls;
import org.carrel.feature.publishing.legacy.LegacyApps;
import org.carrel.feature.publishing.service.PublishingCalls;
import org.carrel.peer.transport.PeerCallRegistry;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.peer.transport.SessionStreamClient;
import org.carrel.peer.transport.SessionStreamStatus;
import org.carrel.peer.transport.StreamRefusedException;
import org.carrel.server.users.GatewayUsers;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.FakeAgent;
import org.carrel.support.FullProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which calls the roles in a node's certificate permit, using a real peer server.
class RolesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path temp;

    private final List<String> answered = new CopyOnWriteArrayList<>();
    private final AtomicInteger admissionRequests = new AtomicInteger();
    private PeerClusterFixture lab;
    private PeerServer peerServer;

    @BeforeEach
    void open() throws IOException {
        lab = new PeerClusterFixture(temp);
        FakeAgent agent = FakeAgent.withApps();
        peerServer = lab.openPeerServer(
                lab.node("owner", Role.ALL),
                PeerServerLimits.DEFAULT,
                request -> {
                    admissionRequests.incrementAndGet();
                    return new Verdict.Absent();
                },
                agent,
                path -> FullProtocol.PROTOCOL.find(path).map(this::recorded));
    }

    private PeerCallRegistry.Call recorded(NodeCall<?, ?> call) {
        return new PeerCallRegistry.Call() {
            @Override
            public Set<Role> allowedRoles() {
                return call.asks();
            }

            @Override
            public byte[] handle(Peer peer, byte[] question) {
                answered.add(call.path());
                return Json.bytes(Map.of());
            }
        };
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    private void ask(PeerCalls calls, NodeCall<?, ?> call) throws IOException, InterruptedException {
        raw(call.path()).send(calls, peerServer.address(), Map.of(), TIMEOUT);
    }

    private static NodeCall<Map, Map> raw(String path) {
        return new NodeCall<>(path, Role.ALL, Role.ALL, Map.class, Map.class, (_, _, asked) -> asked);
    }

    @Test
    void each_role_can_make_exactly_its_permitted_calls() throws Exception {
        long refused = 0;
        for (Role role : Role.values()) {
            PeerCalls calls = lab.closeLater(new PeerCalls(lab.node(role.word(), Set.of(role))));
            for (NodeCall<?, ?> call : FullProtocol.PROTOCOL.calls()) {
                answered.clear();
                if (call.asks().contains(role)) {
                    ask(calls, call);
                    assertThat(answered).containsExactly(call.path());
                    continue;
                }
                refused++;
                assertThatIOException()
                        .as("%s asks %s", role, call.path())
                        .isThrownBy(() -> ask(calls, call))
                        .withMessageContaining("403")
                        .withMessageContaining("certificate only grants " + role.word());
                assertThat(answered).isEmpty();
            }
        }
        assertThat(peerServer.counts().rejections(RejectionReason.ROLE)).isEqualTo(refused);
    }

    @Test
    void an_agent_cannot_make_calls_on_behalf_of_a_user() {
        List<NodeCall<?, ?>> asked = FullProtocol.PROTOCOL.calls().stream()
                .filter(call -> call.asks().contains(Role.AGENT))
                .toList();
        assertThat(asked)
                .containsExactlyInAnyOrder(
                        NodeCalls.STORE,
                        NodeCalls.REVOKED_NODES,
                        NodeCalls.CLAIM,
                        NodeCalls.RENEW,
                        // This call returns names and groups to an agent, but no passwords.
                        NodeCalls.USERS,
                        // This call returns the name and address that Git needs in a user's editor (ADR 90).
                        FullProtocol.PROTOCOL.find("/v1/author").orElseThrow(),
                        // This call returns the groups of the users whom the agent names (ADR 94).
                        GatewayUsers.CALL,
                        LegacyCourses.CALL,
                        LegacyApps.CHANGES_CALL,
                        RemoteContent.ARCHIVES,
                        PublishingCalls.HOLD,
                        // This call serves apps and the settings for agents, but not the settings for gateways.
                        RemoteContent.REVISIONS,
                        LegacyHomes.CALL,
                        HomeCalls.LOCATIONS,
                        // A node that is being evacuated sends its homes away, and follows these moves.
                        HomeCalls.BRING,
                        HomeCalls.LATEST,
                        HomeCalls.ON_DISK,
                        HomeCalls.OPEN,
                        HomeCalls.PROGRESS,
                        HomeCalls.COMMIT,
                        HomeCalls.PIECE,
                        HomeCalls.CANCEL,
                        HomeCalls.ARRIVED,
                        ReplicaCalls.REPLICAS,
                        ReplicaCalls.RECEIVE,
                        ReplicaCalls.CONFIRM,
                        ReplicaCalls.WRITE,
                        ReplicaCalls.READ,
                        // An agent may recover only its own home directories.
                        ReplicaCalls.RECOVER);
    }

    @Test
    void rejects_a_connection_preface_from_a_node_without_the_gateway_role() throws Exception {
        MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        EventLoop loop = group.next();
        try {
            ClusterTrust agent = lab.node("agent", Set.of(Role.AGENT));
            assertThat(status(loop, agent)).isEqualTo(SessionStreamStatus.ROLE);
            assertThat(admissionRequests).as("the owner was not even asked").hasValue(0);
            assertThat(peerServer.counts().rejections(RejectionReason.ROLE)).isEqualTo(1);
            assertThat(status(loop, lab.node("gateway", Set.of(Role.GATEWAY)))).isEqualTo(SessionStreamStatus.ABSENT);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private SessionStreamStatus status(EventLoop loop, ClusterTrust by) {
        try {
            SessionStreamClient.open(
                    loop, peerServer.address(), by, new UserId("ada"), new SessionId("adaadaadaadaadaa"));
            throw new AssertionError("let in");
        } catch (java.util.concurrent.CompletionException refused) {
            return ((StreamRefusedException) refused.getCause()).status();
        }
    }

    @Test
    void an_unknown_call_returns_404() throws Exception {
        PeerCalls calls = lab.closeLater(new PeerCalls(lab.node("both", Role.ALL)));
        assertThatIOException()
                .isThrownBy(() -> raw("/v1/new").send(calls, peerServer.address(), Map.of(), TIMEOUT))
                .withMessageContaining("404");
        assertThat(answered).isEmpty();
    }
}
