package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.PeerRefusals.Cause;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.EchoWorkload;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.peer.transport.SessionStreamClient;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that a node's revocation applies on all nodes and closes the revoked node's open connections.
class NodeRevocationReplicationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path temp;

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private PeerClusterFixture lab;
    private EchoWorkload backend;
    private ClusterTrust deciding;
    private ClusterTrust other;
    private ClusterTrust bad;

    @BeforeEach
    void open() throws IOException {
        lab = new PeerClusterFixture(temp);
        backend = lab.closeLater(new EchoWorkload());
        deciding = lab.node("deciding", ClusterKeyFixture.BOTH_ROLES);
        other = lab.node("other", ClusterKeyFixture.BOTH_ROLES);
        bad = lab.node("bad", ClusterKeyFixture.BOTH_ROLES);
        for (ClusterTrust node : List.of(deciding, other, bad))
            node.revokedNodes().attachTo(lab.store(node));
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private PeerServer openPeerServer(ClusterTrust node) throws IOException {
        FakeAgent agent = FakeAgent.withApps();
        return lab.openPeerServer(
                node,
                PeerServerLimits.DEFAULT,
                request -> new Verdict.Open(backend.endpoint(), ProxyRules.PLAIN, List.of(), lease()),
                agent,
                lab.server(node, agent));
    }

    private static Lease lease() {
        return new Lease() {
            @Override
            public void recordInput(long bytes) {}

            @Override
            public void connections(int change) {}

            @Override
            public boolean stillAllowed() {
                return true;
            }

            @Override
            public void close() {}
        };
    }

    private void replicateFrom(ClusterTrust node, InetSocketAddress... peers) {
        PeerCalls calls = lab.closeLater(new PeerCalls(node));
        lab.closeLater(new StoreReplication(node.node(), () -> List.of(peers), calls, lab.store(node)));
    }

    private static String ask(PeerCalls calls, PeerServer peerServer) throws IOException, InterruptedException {
        return NodeCalls.SESSIONS
                .send(calls, peerServer.address(), new NodeMessages.SessionsRequest(null, 0, null), TIMEOUT)
                .nodeId();
    }

    @Test
    void a_revoked_node_is_disconnected_and_rejected_everywhere_until_it_is_readmitted() throws Exception {
        PeerServer where = openPeerServer(deciding);
        PeerServer elsewhere = openPeerServer(other);
        PeerServer its = openPeerServer(bad);
        replicateFrom(other, where.address());
        PeerCalls badCalls = lab.closeLater(new PeerCalls(bad));
        PeerCalls otherCalls = lab.closeLater(new PeerCalls(other));
        assertThat(ask(badCalls, elsewhere)).isEqualTo(other.node().value());
        assertThat(ask(otherCalls, its)).isEqualTo(bad.node().value());
        SessionStreamClient talk = SessionStreamClient.open(
                loop, elsewhere.address(), bad, new UserId("ada"), new SessionId("adaadaadaadaadaa"));
        talk.send("hello");
        assertThat(talk.read(5)).isEqualTo("hello");

        deciding.revokedNodes().setRevoked(bad.node(), "n3", true);
        Await.until("the other node has heard of it", () -> other.revokedNodes().isRevoked(bad.node()));
        assertThat(talk.closed().get(20, TimeUnit.SECONDS)).isTrue();
        Await.until("nothing of it is open", () -> elsewhere.counts().connections() == 0);
        Await.until("nothing is open to it", () -> its.counts().connections() == 0);
        assertThatIOException().isThrownBy(() -> ask(badCalls, elsewhere));
        assertThatIOException().isThrownBy(() -> ask(badCalls, where));
        assertThatIOException().isThrownBy(() -> ask(otherCalls, its));
        assertThat(other.refusals().count(Cause.SHUT_OUT)).isGreaterThanOrEqualTo(2);

        deciding.revokedNodes().setRevoked(bad.node(), "n3", false);
        Await.until(
                "the other node has heard of that", () -> !other.revokedNodes().isRevoked(bad.node()));
        assertThat(ask(badCalls, elsewhere)).isEqualTo(other.node().value());
    }

    @Test
    void a_node_that_was_offline_receives_a_revocation_and_keeps_it_after_a_restart() throws Exception {
        deciding.revokedNodes().setRevoked(bad.node(), "n3", true);
        replicateFrom(other, openPeerServer(deciding).address());
        Await.until("the other node has received it", () -> other.revokedNodes().isRevoked(bad.node()));
        lab.store(other).close(); // Closing the store waits for the pending write.
        ClusterTrust again = lab.node("other", ClusterKeyFixture.BOTH_ROLES);
        again.revokedNodes().attachTo(lab.store(again));
        PeerServer peerServer = openPeerServer(again);
        assertThatThrownBy(() -> ask(lab.closeLater(new PeerCalls(bad)), peerServer))
                .isInstanceOf(IOException.class);
        Await.until("it is counted", () -> again.refusals().count(Cause.SHUT_OUT) == 1);
    }
}
