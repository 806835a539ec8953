package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cluster.Peers;
import org.carrel.peer.transport.MissingPeerRoleException;
import org.carrel.peer.transport.PeerUnavailableException;
import org.carrel.peer.transport.PeerUnreachableException;
import org.carrel.peer.transport.ReachabilityLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls every other node for updates, with one virtual thread per peer. Another thread checks the list of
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
    private final Peers peers;
    private final ReachabilityLog reachability;
    private final Function<SocketAddress, Poll> pollFactory;
    private final Consumer<SocketAddress> onRemoved;
    private final Map<SocketAddress, Follower> followers = new ConcurrentHashMap<>();
    private final Set<SocketAddress> polled = ConcurrentHashMap.newKeySet();
    private final Set<SocketAddress> responding = ConcurrentHashMap.newKeySet();
    private final Loop refreshes;

    /// The polling state for one peer, created when the peer appears in the list.
    interface Poll {
        /// Polls the peer once. The call may block until there is an update.
        /// @return false to stop polling, for example because the address is this node's own
        boolean next() throws IOException, InterruptedException;

        /// Called when the peer did not respond or sent an invalid response. The poll is retried shortly.
        default void failed() {}
    }

    /// @param name the name of the polled data, for log messages
    /// @param onRemoved called after a peer has been removed
    PeerPoller(
            String name,
            Peers peers,
            ReachabilityLog reachability,
            Function<SocketAddress, Poll> pollFactory,
            Consumer<SocketAddress> onRemoved) {
        this.name = name;
        this.peers = peers;
        this.reachability = reachability;
        this.pollFactory = pollFactory;
        this.onRemoved = onRemoved;
        this.refreshes = Loop.of("peers for " + name, RETRY_DELAY, this::refreshPeers);
        if (peers.mayBlock()) refreshes.onPlatformThread();
        peers.onChange(refreshes::request);
        refreshes.start();
    }

    Trigger refreshPeers() {
        Set<SocketAddress> addresses = new HashSet<>(peers.peerAddresses());
        for (SocketAddress peer : addresses)
            followers.computeIfAbsent(peer, Follower::new).loop.start();
        followers.forEach((peer, follower) -> {
            if (!addresses.contains(peer) && !responding.contains(peer)) stopPolling(peer, follower);
        });
        // close() does not wait for this method, which may have been blocked in a DNS lookup and started threads
        // afterward.
        if (refreshes.isClosed()) followers.values().forEach(Follower::stop);
        return Trigger.cadence(REFRESH_INTERVAL);
    }

    /// Waits until the first poll of every known peer has succeeded or failed. A TLS handshake that times out gets
    /// a second attempt, because a process's first handshake is slow on a busy machine.
    /// @param deadline a value of `System.nanoTime`
    void awaitFirstPoll(long deadline) throws InterruptedException {
        while (!refreshes.isClosed() && !polled.containsAll(peers.peerAddresses()) && System.nanoTime() - deadline < 0)
            Thread.sleep(AWAIT_INTERVAL);
    }

    private void stopPolling(SocketAddress peer, Follower follower) {
        follower.stop();
        followers.remove(peer, follower);
        polled.remove(peer);
        onRemoved.accept(peer);
    }

    @Override
    public void close() {
        refreshes.stop();
        followers.values().forEach(Follower::stop);
    }

    /// Polls one peer. A peer that is down or that sends an invalid response is no failure of the loop.
    private final class Follower {
        private final SocketAddress peer;
        private final Poll poll;
        private final Loop loop;
        private boolean isFailing;
        private boolean hasWarned;

        Follower(SocketAddress peer) {
            this.peer = peer;
            this.poll = pollFactory.apply(peer);
            this.loop = Loop.of(name + " of " + peer, RETRY_DELAY, this::pollOnce);
        }

        private Trigger pollOnce() throws InterruptedException {
            try {
                boolean another = poll.next();
                polled.add(peer);
                if (!another) {
                    markUnresponsive();
                    stop();
                    return Trigger.END;
                }
                responding.add(peer);
                reachability.responded(peer, name);
                isFailing = false;
                hasWarned = false;
                return Trigger.pause(PAUSE);
            } catch (MissingPeerRoleException unfit) {
                reachability.responded(peer, name);
                polled.add(peer);
                markUnresponsive();
                return Trigger.pause(WRONG_ROLE_RETRY_DELAY);
            } catch (IOException | IllegalArgumentException failure) {
                if (failure instanceof PeerUnreachableException cause) reachability.failed(peer, name, cause);
                else if (!hasWarned) {
                    log.warn(
                            "could not fetch {} from a peer address={} cause=\"{}\"", name, peer, failure.getMessage());
                    hasWarned = true;
                }
                recordFailure(failure);
                return Trigger.pause(RETRY_DELAY);
            } catch (RuntimeException bug) {
                recordFailure(bug);
                throw bug;
            } finally {
                // This poll may have recorded its result after `stop`.
                if (loop.isClosed()) reachability.stopped(peer, name);
            }
        }

        private void recordFailure(Exception failure) {
            poll.failed();
            if (isFailing || !(failure instanceof PeerUnavailableException unavailable && unavailable.isSlow()))
                polled.add(peer);
            isFailing = true;
            markUnresponsive();
        }

        private void markUnresponsive() {
            responding.remove(peer);
            refreshes.request();
        }

        void stop() {
            loop.stop();
            reachability.stopped(peer, name);
        }
    }
}
