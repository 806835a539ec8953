package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.peer.transport.ReachabilityLog;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

class PeerPollerTest {
    private static final SocketAddress PEER = InetSocketAddress.createUnresolved("peer.invalid", 7443);

    @Test
    void starts_and_stops_polling_without_the_periodic_check() throws Exception {
        PeerSet peers = new PeerSet();
        AtomicInteger polls = new AtomicInteger();
        AtomicBoolean isDown = new AtomicBoolean();
        List<SocketAddress> removed = new CopyOnWriteArrayList<>();
        PeerPoller.Poll poll = () -> {
            if (isDown.get()) throw new IOException("the peer is down");
            polls.incrementAndGet();
            return true;
        };
        try (var _ =
                new PeerPoller("test data", peers, new ReachabilityLog(System::nanoTime), _ -> poll, removed::add)) {

            peers.add(PEER);
            Await.until("the peer has responded", () -> polls.get() > 1);

            peers.remove(PEER);
            int before = polls.get();
            Await.until("the peer is still polled", () -> polls.get() > before + 1);
            assertThat(removed).as("an unlisted peer is kept while it responds").isEmpty();

            isDown.set(true);
            Await.until("the peer is removed", () -> removed.contains(PEER));
        }
    }
}
