package org.carrel.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.Feed;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.session.access.ServerGreeting;
import org.carrel.session.access.SessionRoute;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests waiting for a free connection slot on another node, through that node's peer port.
class ConnectionLimitersTest {
    private static final Endpoint ENGINE = new Endpoint.Tcp(1);
    private static final Lease LEASE = new Lease() {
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

    private static final Views EMPTY_VIEWS = new Views() {
        @Override
        public View current() {
            return View.EMPTY;
        }

        @Override
        public Feed<View> follow() {
            throw new UnsupportedOperationException("doors don't follow views");
        }
    };

    @TempDir
    private Path temp;

    @Test
    void remote_waiters_are_notified_when_a_connection_to_a_full_session_ends() throws Exception {
        try (ClusterKeyFixture lab = new ClusterKeyFixture(temp);
                MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory())) {
            ClusterTrust owner = lab.node("owner", Set.of(Role.AGENT));
            ClusterTrust gateway = lab.node("gateway", ClusterKeyFixture.BOTH_ROLES);
            Admission admission = _ -> new Verdict.Open(
                    new SessionRoute.Local(ENGINE),
                    ProxyRules.PLAIN,
                    List.of(),
                    LEASE,
                    Optional.of(new ServerGreeting(32, 1)),
                    Optional.empty());
            PeerServer peer =
                    lab.openPeerServer(owner, PeerServerLimits.DEFAULT, admission, EMPTY_VIEWS, _ -> Optional.empty());
            EventLoop loop = group.next();
            SessionConnector reach = new SessionConnector(
                    loop, true, new ConnectionLimiters(), Optional.of(gateway), Duration.ofSeconds(20));
            assertThat(peer.connectionLimiters().tryAcquire(ENGINE, 1)).isTrue();
            Future<?> first = awaitSlot(loop, reach, peer.address(), Duration.ofSeconds(9));
            Future<?> second = awaitSlot(loop, reach, peer.address(), Duration.ofSeconds(5));
            Future<?> third = awaitSlot(loop, reach, peer.address(), Duration.ofSeconds(1));
            Await.until("all words are there", () -> peer.counts().streams() == 3);
            first.cancel(false);
            Await.until("one is taken back", () -> peer.counts().streams() == 2);
            assertThat(second.isDone()).isFalse();
            peer.connectionLimiters().release(ENGINE);
            assertThat(second.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(third.await(20, TimeUnit.SECONDS))
                    .as("the place is still free, so the next is told")
                    .isTrue();
            loop.submit(reach::close).await();
        }
    }

    private static Future<?> awaitSlot(EventLoop loop, SessionConnector reach, SocketAddress peer, Duration waited) {
        AccessRequest accessRequest = new AccessRequest(
                new SessionId("engineengineengi"),
                new Principal(Owner.Role.SERVICE.of("engine"), Set.of(), Set.of(Scope.USE)),
                AccessRequest.Traffic.TCP);
        Verdict.Open remote =
                new Verdict.Open(new SessionRoute.Remote(peer, accessRequest), ProxyRules.PLAIN, List.of(), LEASE);
        CompletableFuture<Future<?>> left = new CompletableFuture<>();
        loop.execute(() -> left.complete(reach.whenCapacityFree(remote, waited)));
        return left.join();
    }
}
