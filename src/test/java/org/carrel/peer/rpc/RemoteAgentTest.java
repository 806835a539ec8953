package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.Node;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.session.Sessions;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.AgentFixture;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakeUsers;
import org.carrel.support.FullProtocol;
import org.carrel.support.SessionsContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests session operations and admission against a real agent over a peer connection.
class RemoteAgentTest extends SessionsContract {
    private static final Principal BEN = new Principal(new UserId("ben"), Set.of(), Set.of(Scope.USE, Scope.ADMIN));

    private final FakeAgent localAgent = new FakeAgent(0);
    private AgentFixture bench;
    private Agent agent;
    private final FakeUsers usersAtGateway = new FakeUsers();
    private PeerClusterFixture lab;
    private PeerSessionViews neighbours;
    private Node node;
    private ClusterSessions sessions;
    private ClusterAdmission admission;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        bench = new AgentFixture(root.resolve("agent")).app("desk", "slow");
        agent = bench.open();
        lab = new PeerClusterFixture(Files.createDirectory(root.resolve("lab")));
        ClusterTrust owner = lab.node("owner", ClusterKeyFixture.BOTH_ROLES);
        ClusterTrust gateway = lab.node("gateway", ClusterKeyFixture.BOTH_ROLES);
        PeerServer peerServer = lab.openPeerServer(
                owner,
                PeerServerLimits.DEFAULT,
                agent,
                agent,
                lab.server(owner, agent, new AgentNode(), agent, lab.auth(owner, _ -> Optional.empty())));
        PeerCalls calls = lab.closeLater(new PeerCalls(gateway));
        neighbours = lab.closeLater(new PeerSessionViews(
                gateway.node(),
                localAgent,
                () -> List.of(peerServer.address()),
                calls,
                UserStatuses.NONE,
                InstantSource.system()));
        node = new RemoteNode(FullProtocol.PROTOCOL, calls, neighbours, peerServer.address());
        sessions = new ClusterSessions(
                localAgent, neighbours, new RemoteNodes(calls, neighbours, localAgent, FullProtocol.PROTOCOL));
        admission = lab.closeLater(
                new ClusterAdmission(_ -> new Verdict.Absent(), neighbours, calls, usersAtGateway.statuses));
        Await.until("the neighbour answers", () -> neighbours.respondingPeers().contains(peerServer.address()));
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
        agent.close();
        bench.close();
    }

    /// A node that delegates session operations to the real agent.
    private final class AgentNode extends FakeNode {
        @Override
        public PlacementReply place(PlacementCall call) throws InterruptedException {
            return new PlacementReply.OfAgent(agent.answer(call).orElseThrow());
        }

        @Override
        public Optional<Session> stop(SessionId id, End because) throws InterruptedException {
            return agent.stop(id, because);
        }

        @Override
        public Optional<Session> extend(SessionId id, Owner by) throws InterruptedException {
            return agent.extend(id, by);
        }

        @Override
        public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException {
            return agent.share(id, by, change);
        }

        @Override
        public List<String> log(SessionId id, int lines) {
            return agent.log(id, lines);
        }
    }

    @Override
    protected Sessions sessions() {
        return sessions;
    }

    @Override
    protected SessionId startSession() throws Exception {
        return bench.placeSession(node::place, agent.epoch(), ADA.value(), "desk")
                .id();
    }

    @Override
    protected void print(SessionId id, String line) throws IOException {
        bench.print(id, line);
    }

    private Verdict admit(SessionId id, Principal who) throws InterruptedException {
        return admission.admit(new AccessRequest(id, who, Traffic.HTTP));
    }

    @Test
    void admits_the_owner_and_rejects_another_user() throws Exception {
        SessionId id = startSession();
        Principal ada = new Principal(ADA, Set.of(), Set.of(Scope.USE));
        Await.until("it is ready", () -> admit(id, ada) instanceof Verdict.Open);
        assertThat(admit(id, BEN)).isEqualTo(new Verdict.Absent());
    }

    @Test
    void a_gateway_shows_a_sharing_change_as_soon_as_it_is_confirmed() throws Exception {
        SessionId id = startSession();
        Await.until(
                "it is ready",
                () -> admit(id, new Principal(ADA, Set.of(), Set.of(Scope.USE))) instanceof Verdict.Open);
        for (int round = 0; round < 5; round++) {
            sessions.share(id, ADA, new SharingChange.Offer("d".repeat(64), ShareRole.WORK, Duration.ofHours(1), 1));
            assertThat(neighbours.current().session(id).orElseThrow().sharing().links())
                    .hasSize(1);
            sessions.share(id, ADA, new SharingChange.EndAll());
            assertThat(neighbours.current().session(id).orElseThrow().sharing().links())
                    .isEmpty();
        }
    }

    @Test
    void a_gateway_shows_a_stop_as_soon_as_it_is_confirmed() throws Exception {
        SessionId id = startSession();
        Await.until(
                "the gateway sees that it is ready",
                () -> neighbours.current().session(id).orElseThrow().state() instanceof SessionState.Ready);
        // No report can arrive after this.
        neighbours.close();
        sessions.stop(id, new End.Stopped("ada"));
        assertThat(neighbours.current().session(id).orElseThrow().state().word())
                .isIn("draining", "ended");
    }

    @Test
    void a_gateway_refuses_a_reused_name_before_the_sessions_node_knows_of_the_removal() throws Exception {
        SessionId id = startSession();
        Principal ada = new Principal(ADA, Set.of(), Set.of(Scope.USE));
        Await.until("it is ready", () -> admit(id, ada) instanceof Verdict.Open);
        usersAtGateway.replace("ada");
        assertThat(admit(id, ada)).isEqualTo(new Verdict.Absent());
    }
}
