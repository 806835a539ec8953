package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.carrel.base.Cadence;
import org.carrel.base.Threads;
import org.carrel.cluster.Peers;
import org.carrel.peer.transport.MissingPeerRoleException;
import org.carrel.peer.transport.PeerUnavailableException;
import org.carrel.peer.transport.PeerUnreachableException;
import org.carrel.peer.transport.ReachabilityLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls every other node for updates, with one virtual thread per peer. A shared scheduler thread checks the list of
/// peers when it changes, when a poll fails, and every ten seconds for changes in DNS.
///
/// Polling starts when a peer appears in the list. A restarted node drops out of the list for several seconds, so
/// polling stops only when a peer is both unlisted and unresponsive.
final class PeerPoller implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerPoller.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration AWAIT_INTERVAL = Duration.ofMillis(5);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    /// The retry delay for a peer whose certificate lacks the required role. The peer may get a new certificate
    /// later.
    private static final Duration WRONG_ROLE_RETRY_DELAY = Duration.ofSeconds(10);

    private final String name;
    private final ScheduledExecutorService scheduler;
    private final Peers peers;
    private final ReachabilityLog reachability;
    private final Function<SocketAddress, Poll> pollFactory;
    private final Consumer<SocketAddress> onRemoved;
    private final Map<SocketAddress, Thread> threads = new ConcurrentHashMap<>();
    private final Set<SocketAddress> polled = ConcurrentHashMap.newKeySet();
    private final Set<SocketAddress> responding = ConcurrentHashMap.newKeySet();
    private final ScheduledFuture<?> refreshTask;
    private final AtomicBoolean isRefreshRequested = new AtomicBoolean();
    private volatile boolean closed;

    /// The polling state for one peer, created when the peer appears in the list.
    interface Poll {
        /// Polls the peer once. The call may block until there is an update.
        /// @return false to stop polling, for example because the address is this node's own
        boolean next() throws IOException, InterruptedException;

        /// Called when the peer did not respond or sent an invalid response. The poll is retried shortly.
        default void failed() {}
    }

    /// @param name the name of the polled data, for log messages
    /// @param scheduler runs the periodic check of the peer list. A check blocks for no longer than a DNS lookup
    /// @param onRemoved called after a peer has been removed
    PeerPoller(
            String name,
            ScheduledExecutorService scheduler,
            Peers peers,
            ReachabilityLog reachability,
            Function<SocketAddress, Poll> pollFactory,
            Consumer<SocketAddress> onRemoved) {
        this.name = name;
        this.scheduler = scheduler;
        this.peers = peers;
        this.reachability = reachability;
        this.pollFactory = pollFactory;
        this.onRemoved = onRemoved;
        this.refreshTask = scheduler.scheduleAtFixedRate(
                this::refreshPeers,
                Cadence.untilNext(REFRESH_INTERVAL, Duration.ZERO).toMillis(),
                REFRESH_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        peers.onChange(this::requestRefresh);
        requestRefresh();
    }

    private void requestRefresh() {
        if (closed || isRefreshRequested.getAndSet(true)) return;
        try {
            scheduler.execute(this::refreshPeers);
        } catch (RejectedExecutionException stopping) {
            // The node is shutting down.
        }
    }

    void refreshPeers() {
        isRefreshRequested.set(false);
        try {
            List<? extends SocketAddress> listed = peers.peerAddresses();
            if (listed.isEmpty() && threads.isEmpty()) return;
            Set<SocketAddress> addresses = new HashSet<>(listed);
            for (SocketAddress peer : addresses) threads.computeIfAbsent(peer, this::startPolling);
            threads.forEach((peer, thread) -> {
                if (!addresses.contains(peer) && !responding.contains(peer)) stopPolling(peer, thread);
            });
        } catch (RuntimeException failed) {
            log.error("could not update the list of peers task={}", name, failed);
        }
        // close() does not wait for this method, which may have been blocked in a DNS lookup and started threads
        // afterward.
        if (closed) threads.values().forEach(Thread::interrupt);
    }

    /// Waits until the first poll of every known peer has succeeded or failed. A TLS handshake that times out gets
    /// a second attempt, because a process's first handshake is slow on a busy machine.
    /// @param deadline a value of `System.nanoTime`
    void awaitFirstPoll(long deadline) throws InterruptedException {
        while (!closed && !polled.containsAll(peers.peerAddresses()) && System.nanoTime() - deadline < 0)
            Thread.sleep(AWAIT_INTERVAL);
    }

    private Thread startPolling(SocketAddress peer) {
        return Threads.start(name + " of " + peer, () -> {
            try {
                follow(peer, pollFactory.apply(peer));
            } finally {
                reachability.stopped(peer, name);
            }
        });
    }

    private void follow(SocketAddress peer, Poll poll) throws InterruptedException {
        boolean failing = false;
        boolean warned = false;
        while (true)
            try {
                boolean another = poll.next();
                polled.add(peer);
                if (!another) {
                    responding.remove(peer);
                    return;
                }
                responding.add(peer);
                reachability.responded(peer, name);
                failing = false;
                warned = false;
                Thread.sleep(PAUSE);
            } catch (MissingPeerRoleException unfit) {
                reachability.responded(peer, name);
                responding.remove(peer);
                polled.add(peer);
                Thread.sleep(WRONG_ROLE_RETRY_DELAY);
            } catch (IOException | IllegalArgumentException failure) {
                if (failure instanceof PeerUnreachableException cause) reachability.failed(peer, name, cause);
                else if (!warned) {
                    log.warn(
                            "could not fetch {} from a peer address={} cause=\"{}\"", name, peer, failure.getMessage());
                    warned = true;
                }
                responding.remove(peer);
                poll.failed();
                if (failing || !(failure instanceof PeerUnavailableException unavailable && unavailable.isSlow()))
                    polled.add(peer);
                failing = true;
                requestRefresh();
                Thread.sleep(RETRY_DELAY);
            }
    }

    private void stopPolling(SocketAddress peer, Thread thread) {
        thread.interrupt();
        threads.remove(peer, thread);
        polled.remove(peer);
        onRemoved.accept(peer);
    }

    @Override
    public void close() {
        closed = true;
        refreshTask.cancel(false);
        threads.values().forEach(Thread::interrupt);
    }
}
