package org.carrel.cluster.rpc;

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
import org.carrel.cluster.transport.Calls;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.Lab;
import org.carrel.session.access.Admission;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.support.FakeNode;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;

/// Other nodes, as a gateway meets them: each has a certificate, a door and the answers of a real node. Their sessions
/// are records that run nothing, and they take no part in membership.
public final class SimulatedNeighbours implements AutoCloseable {
    private static final Admission NOBODY = _ -> new Admission.Verdict.Absent();

    private final Path directory;
    private final PeerLab lab;
    private final List<ViewBoard> boards = new ArrayList<>();
    private final List<InetSocketAddress> doors = new ArrayList<>();
    private final LongAdder bytes = new LongAdder();
    private long begun;

    public SimulatedNeighbours(Path directory, int nodes) throws IOException {
        this.directory = directory;
        this.lab = new PeerLab(directory);
        for (int i = 0; i < nodes; i++) {
            Trust trust = lab.node("s" + i, Lab.BOTH);
            ViewBoard board = lab.keep(new ViewBoard());
            Calls calls = lab.server(trust, board, new FakeNode(), NOBODY, lab.auth(trust, _ -> Optional.empty()));
            boards.add(board);
            doors.add(lab.door(trust, DoorLimits.DEFAULT, NOBODY, board, counted(calls))
                    .address());
        }
    }

    /// of their cluster
    public Path key() {
        return directory.resolve("key");
    }

    public List<InetSocketAddress> doors() {
        return doors;
    }

    /// Of all questions and answers so far, without their framing.
    public long bytes() {
        return bytes.sum();
    }

    /// A session that is ready and sampled, on one node after the other.
    public synchronized Session begin(String user, String app) {
        int node = (int) (begun++ % boards.size());
        Instant now = Instant.now();
        Session session = new Session(
                SessionId.of(ByteBuffer.allocate(10).putLong(begun).array()),
                new SessionKey(new UserId(user), new AppId(app), "n" + begun),
                new KindId("web"),
                new Resources(10, 1 << 24),
                new NodeName("s" + node),
                now,
                new SessionState.Ready(new Workload(
                        new Handle("fake", 1, Map.of()), new Endpoint.Unix("/nowhere"), OptionalLong.empty())));
        show(session.id(), session.node(), Optional.of(session));
        return session;
    }

    public synchronized void end(Session session) {
        SessionState ended =
                new SessionState.Ended(new End.Stopped(session.owner().value()), Instant.now());
        show(session.id(), session.node(), Optional.of(session.in(ended)));
    }

    /// As a node does some minutes after the end.
    public synchronized void forget(Session session) {
        show(session.id(), session.node(), Optional.empty());
    }

    private void show(SessionId id, NodeName node, Optional<Session> session) {
        ViewBoard board = boards.get(Integer.parseInt(node.value().substring(1)));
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

    private Calls counted(Calls calls) {
        return path -> calls.find(path).map(call -> new Calls.Call() {
            @Override
            public Set<Role> asks() {
                return call.asks();
            }

            @Override
            public byte[] answer(Peer peer, byte[] question) throws IOException, InterruptedException {
                byte[] answer = call.answer(peer, question);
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
