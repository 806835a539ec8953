package org.carrel.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.Node;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.Lab;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.trust.Trust;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.session.Sessions;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.AgentBench;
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

/// A real agent through another node's door: its sessions, and whom it lets in.
class AgentElsewhereTest extends SessionsContract {
    private static final Principal BEN = new Principal(new UserId("ben"), Set.of(), Set.of(Scope.USE, Scope.ADMIN));

    private final FakeAgent mine = new FakeAgent(0);
    private AgentBench bench;
    private Agent agent;
    private final FakeUsers usersAtGateway = new FakeUsers();
    private PeerLab lab;
    private Neighbours neighbours;
    private Node node;
    private ClusterSessions sessions;
    private ClusterAdmission admission;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        bench = new AgentBench(root.resolve("agent")).app("desk", "slow");
        agent = bench.open();
        lab = new PeerLab(Files.createDirectory(root.resolve("lab")));
        Trust owner = lab.node("owner", Lab.BOTH);
        Trust gateway = lab.node("gateway", Lab.BOTH);
        Door door = lab.door(
                owner,
                DoorLimits.DEFAULT,
                agent,
                agent,
                lab.server(owner, agent, new Asked(), agent, lab.auth(owner, _ -> Optional.empty())));
        PeerCalls calls = lab.keep(new PeerCalls(gateway));
        neighbours = lab.keep(new Neighbours(
                gateway.node(),
                mine,
                lab.lookout(),
                () -> List.of(door.address()),
                calls,
                UserStatuses.NONE,
                InstantSource.system()));
        node = new RemoteNode(FullProtocol.PROTOCOL, calls, neighbours, door.address());
        sessions = new ClusterSessions(mine, neighbours, new RemoteNodes(calls, neighbours, mine, FullProtocol.PROTOCOL));
        admission =
                lab.keep(new ClusterAdmission(_ -> new Verdict.Absent(), neighbours, calls, usersAtGateway.statuses));
        Await.until("the neighbour answers", () -> neighbours.doors().contains(door.address()));
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
        agent.close();
        bench.close();
    }

    /// The agent's part of a node.
    private final class Asked extends FakeNode {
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
        public List<String> log(SessionId id, int lines) {
            return agent.log(id, lines);
        }
    }

    @Override
    protected Sessions sessions() {
        return sessions;
    }

    @Override
    protected SessionId begun() throws Exception {
        return bench.placed(node::place, agent.epoch(), ADA.value(), "desk").id();
    }

    @Override
    protected void print(SessionId id, String line) throws IOException {
        bench.print(id, line);
    }

    private Verdict admitted(SessionId id, Principal who) throws InterruptedException {
        return admission.admit(new AccessRequest(id, who, Traffic.HTTP));
    }

    @Test
    void its_owner_is_let_in_and_another_user_nowhere() throws Exception {
        SessionId id = begun();
        Principal ada = new Principal(ADA, Set.of(), Set.of(Scope.USE));
        Await.until("it is ready", () -> admitted(id, ada) instanceof Verdict.Open);
        assertThat(admitted(id, BEN)).isEqualTo(new Verdict.Absent());
    }

    @Test
    void a_gateway_refuses_a_namesake_before_the_sessions_node_knows_of_the_removal() throws Exception {
        SessionId id = begun();
        Principal ada = new Principal(ADA, Set.of(), Set.of(Scope.USE));
        Await.until("it is ready", () -> admitted(id, ada) instanceof Verdict.Open);
        usersAtGateway.replace("ada");
        assertThat(admitted(id, ada)).isEqualTo(new Verdict.Absent());
    }
}
