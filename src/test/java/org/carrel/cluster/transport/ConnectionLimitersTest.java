package org.carrel.cluster.transport;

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
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.base.http.Feed;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Carrier;
import org.carrel.session.access.Greeted;
import org.carrel.session.access.Lease;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.support.Await;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Word that is left at the gate of another node, through its door.
class ConnectionLimitersTest {
    private static final Endpoint ENGINE = new Endpoint.Tcp(1);
    private static final Lease LEASE = new Lease() {
        @Override
        public void sawInput(long bytes) {}

        @Override
        public void connections(int change) {}

        @Override
        public boolean stillAllowed() {
            return true;
        }

        @Override
        public void close() {}
    };

    private static final Views NOTHING = new Views() {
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
    void who_left_word_at_a_full_session_of_another_node_is_told_when_a_connection_ends() throws Exception {
        try (Lab lab = new Lab(temp);
                MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory())) {
            Trust owner = lab.node("owner", Set.of(Role.AGENT));
            Trust gateway = lab.node("gateway", Lab.BOTH);
            Admission admission = _ -> new Verdict.Open(
                    new Carrier.Near(ENGINE),
                    ProxyRules.PLAIN,
                    List.of(),
                    LEASE,
                    Optional.of(new Greeted(32, 1)),
                    Optional.empty());
            Door door = lab.door(owner, DoorLimits.DEFAULT, admission, NOTHING, _ -> Optional.empty());
            EventLoop loop = group.next();
            Reach reach = new Reach(loop, true, new ConnectionLimiters(), Optional.of(gateway), Duration.ofSeconds(20));
            assertThat(door.gates().enter(ENGINE, 1)).isTrue();
            Future<?> first = room(loop, reach, door.address(), Duration.ofSeconds(9));
            Future<?> second = room(loop, reach, door.address(), Duration.ofSeconds(5));
            Future<?> third = room(loop, reach, door.address(), Duration.ofSeconds(1));
            Await.until("all words are there", () -> door.counts().streams() == 3);
            first.cancel(false);
            Await.until("one is taken back", () -> door.counts().streams() == 2);
            assertThat(second.isDone()).isFalse();
            door.gates().leave(ENGINE);
            assertThat(second.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(third.await(20, TimeUnit.SECONDS))
                    .as("the place is still free, so the next is told")
                    .isTrue();
            loop.submit(reach::close).await();
        }
    }

    private static Future<?> room(EventLoop loop, Reach reach, SocketAddress door, Duration waited) {
        AccessRequest accessRequest = new AccessRequest(
                new SessionId("engineengineengi"),
                new Principal(Owner.Role.SERVICE.of("engine"), Set.of(), Set.of(Scope.USE)),
                AccessRequest.Traffic.TCP);
        Verdict.Open far = new Verdict.Open(new Carrier.Far(door, accessRequest), ProxyRules.PLAIN, List.of(), LEASE);
        CompletableFuture<Future<?>> left = new CompletableFuture<>();
        loop.execute(() -> left.complete(reach.room(far, waited)));
        return left.join();
    }
}
