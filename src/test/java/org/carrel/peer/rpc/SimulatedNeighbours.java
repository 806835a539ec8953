package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Workload;
import org.carrel.domain.user.UserId;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.PeerCallRegistry;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.session.access.Admission;
import org.carrel.support.FakeNode;

/// Simulated peers for a gateway under test. Each peer has a certificate and a peer server, and responds as a real node
/// does. The peers' sessions are only records without processes, and the peers do not take part in cluster membership.
public final class SimulatedNeighbours implements AutoCloseable {
    private static final Admission NOBODY = _ -> new Admission.Verdict.Absent();

    private final Path directory;
    private final PeerClusterFixture lab;
    private final List<ViewPublisher> boards = new ArrayList<>();
    private final List<InetSocketAddress> peers = new ArrayList<>();
    private final LongAdder bytes = new LongAdder();
    private long sessionCount;

    public SimulatedNeighbours(Path directory, int nodes) throws IOException {
        this.directory = directory;
        this.lab = new PeerClusterFixture(directory);
        for (int i = 0; i < nodes; i++) {
            ClusterTrust trust = lab.node("s" + i, ClusterKeyFixture.BOTH_ROLES);
            ViewPublisher board = lab.closeLater(new ViewPublisher());
            PeerCallRegistry calls =
                    lab.server(trust, board, new FakeNode(), NOBODY, lab.auth(trust, _ -> Optional.empty()));
            boards.add(board);
            peers.add(lab.openPeerServer(trust, PeerServerLimits.DEFAULT, NOBODY, board, counted(calls))
                    .address());
        }
    }

    /// Returns the path of the cluster key.
    public Path key() {
        return directory.resolve("key");
    }

    public List<InetSocketAddress> peers() {
        return peers;
    }

    /// Returns the total size of all request and response bodies so far, without framing.
    public long bytes() {
        return bytes.sum();
    }

    /// Adds a ready session with a resource sample. Sessions are distributed over the nodes in round-robin order.
    public synchronized Session start(String user, String app) {
        int node = (int) (sessionCount++ % boards.size());
        Instant now = Instant.now();
        Session session = new Session(
                SessionId.of(ByteBuffer.allocate(10).putLong(sessionCount).array()),
                new SessionKey(new UserId(user), new AppId(app), "n" + sessionCount),
                new KindId("web"),
                new Resources(10, 1 << 24),
                new NodeName("s" + node),
                now,
                new SessionState.Ready(new Workload(
                        new Handle("fake", 1, Map.of()), new Endpoint.Unix("/nowhere"), OptionalLong.empty())));
        publish(session.id(), session.node(), Optional.of(session));
        return session;
    }

    public synchronized void end(Session session) {
        SessionState ended =
                new SessionState.Ended(new End.Stopped(session.owner().value()), Instant.now());
        publish(session.id(), session.node(), Optional.of(session.withState(ended)));
    }

    /// Removes the session, as a real node does some minutes after the session ends.
    public synchronized void forget(Session session) {
        publish(session.id(), session.node(), Optional.empty());
    }

    private void publish(SessionId id, NodeName node, Optional<Session> session) {
        ViewPublisher board = boards.get(Integer.parseInt(node.value().substring(1)));
        View before = board.current();
        Map<SessionId, Session> sessions = new HashMap<>(before.sessions());
        Map<SessionId, Sample> samples = new HashMap<>(before.samples());
        sessions.compute(id, (_, _) -> session.orElse(null));
        samples.compute(
                id,
                (_, _) -> session.filter(it -> it.state().isLive())
                        .map(SimulatedNeighbours::sample)
                        .orElse(null));
        board.publish(new View(before.version() + 1, sessions, samples, List.of()));
    }

    private static Sample sample(Session session) {
        IdleVerdict verdict =
                new IdleVerdict.Keep("it was used lately", session.since().plus(Duration.ofHours(1)));
        return new Sample(1.5, 1 << 24, List.of(), List.of(), 1, session.since(), verdict, Optional.empty());
    }

    private PeerCallRegistry counted(PeerCallRegistry calls) {
        return path -> calls.find(path).map(call -> new PeerCallRegistry.Call() {
            @Override
            public Set<Role> allowedRoles() {
                return call.allowedRoles();
            }

            @Override
            public byte[] handle(Peer peer, byte[] question) throws IOException, InterruptedException {
                byte[] answer = call.handle(peer, question);
                bytes.add(question.length + answer.length);
                return answer;
            }
        });
    }

    @Override
    public void close() throws Exception {
        lab.close();
    }
}
