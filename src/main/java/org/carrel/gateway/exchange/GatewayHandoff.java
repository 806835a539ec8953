package org.carrel.gateway.exchange;

import io.netty.channel.Channel;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.HandoverMessage.Handed;
import org.carrel.gateway.restart.HandoverMessage.Holder;
import org.carrel.gateway.restart.HandoverMessage.Use;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.restart.SocketDescriptors;
import org.carrel.gateway.tls.ListenerTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the old gateway during a hot restart. The gateway starts no new requests, hands over its idle connections,
/// and serves the remaining connections until they end.
///
/// A single thread calls `awaitPages` and then calls `sweep` repeatedly. That thread owns the sockets that this class
/// returns.
public final class GatewayHandoff {
    private static final Logger log = LoggerFactory.getLogger(GatewayHandoff.class);
    public static final int MAX_BUFFERED_BYTES = 64 * 1024;
    private static final long SWEEP_MILLIS = 5;

    /// The gateway that is being replaced.
    public interface OldGateway {
        /// Tries once to hand over each client connection.
        void offerConnections(GatewayHandoff to);

        /// Closes the idle connections and leases that were kept for later requests.
        void closeIdle();

        int connections();
    }

    private final OldGateway gateway;
    private final List<ListeningSocket> listeners;
    private final ConcurrentLinkedQueue<HandedConnection> handedOver = new ConcurrentLinkedQueue<>();
    private final Map<Holder, Integer> remaining = new HashMap<>();
    private volatile boolean pageDeadlinePassed;
    private int pendingPages;

    public GatewayHandoff(OldGateway gateway, List<ListeningSocket> listeners) {
        this.gateway = gateway;
        this.listeners = List.copyOf(listeners);
    }

    /// Returns the listening sockets, which are still open. The caller owns them.
    public List<ListeningSocket> listeners() {
        return listeners;
    }

    /// Calls `sweep` at least once, and repeats it until Carrel's own pages have finished their responses. After
    /// the timeout, any unfinished page responses are aborted.
    public void awaitPages(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        sweep();
        while (pendingPages() > 0 && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(SWEEP_MILLIS);
            sweep();
        }
        pageDeadlinePassed = true;
        gateway.closeIdle();
        sweep();
    }

    /// Tries once to hand each client connection over to the new Carrel process.
    public void sweep() {
        synchronized (this) {
            remaining.clear();
            pendingPages = 0;
        }
        gateway.offerConnections(this);
    }

    /// Returns the connections handed over since the last call. The caller owns them.
    public List<HandedConnection> takeHandedOver() {
        List<HandedConnection> taken = new ArrayList<>();
        for (HandedConnection next = handedOver.poll(); next != null; next = handedOver.poll()) taken.add(next);
        return taken;
    }

    /// Returns how many connections the last `sweep` could not hand over, for each user and session.
    public synchronized List<Use> remaining() {
        return remaining.entrySet().stream()
                .map(entry -> new Use(entry.getKey(), entry.getValue()))
                .sorted((a, b) -> a.holder().session().compareTo(b.holder().session()))
                .toList();
    }

    /// Returns the number of client connections that the old gateway still has.
    public int connections() {
        return gateway.connections();
    }

    /// Queues the channels' sockets for the new process. This method is called on an event loop.
    /// @return true if the sockets were queued, in which case the caller must close the channels
    public boolean tryHandOver(Handed what, Channel... channels) {
        UnixChannel[] sockets = new UnixChannel[channels.length];
        for (int i = 0; i < channels.length; i++) {
            if (!(channels[i] instanceof UnixChannel unix) || !isReady(channels[i])) return false;
            sockets[i] = unix;
        }
        try {
            handedOver.add(new HandedConnection(what, SocketDescriptors.duplicate(sockets)));
            return true;
        } catch (IOException full) {
            log.warn(
                    "could not hand over a connection to the new Carrel process; the"
                            + " old process will keep serving that connection cause=\"{}\"",
                    full.getMessage());
            return false;
        }
    }

    private static boolean isReady(Channel channel) {
        return channel.isActive() && !hasUnsent(channel) && ListenerTls.isTransferable(channel);
    }

    private static boolean hasUnsent(Channel channel) {
        var buffer = channel.unsafe().outboundBuffer();
        return buffer != null && buffer.totalPendingWriteBytes() > 0;
    }

    public boolean isPageDeadlinePassed() {
        return pageDeadlinePassed;
    }

    public synchronized void countPendingPage() {
        pendingPages++;
    }

    public synchronized void countRemaining(LeaseKey key) {
        remaining.merge(key.holder(), 1, Integer::sum);
    }

    private synchronized int pendingPages() {
        return pendingPages;
    }
}
