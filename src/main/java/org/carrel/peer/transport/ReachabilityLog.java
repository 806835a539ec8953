package org.carrel.peer.transport;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs each outage of a peer only once, even if several polling tasks (feeds) notice it. The start of an outage is
/// logged at INFO level. If the outage persists, one warning follows. This class is thread-safe.
public final class ReachabilityLog {
    private static final Logger log = LoggerFactory.getLogger(ReachabilityLog.class);
    /// How long to wait for the first contact with a peer before logging a warning. Nodes start in any order, and a
    /// new Carrel version takes a minute or two to start for the first time.
    static final Duration START_GRACE = Duration.ofMinutes(2);
    /// How long contact with a peer may be lost before a warning is logged. This is long enough to reconnect to a
    /// peer that is being upgraded.
    static final Duration RECONNECT_GRACE = Duration.ofSeconds(5);

    private final LongSupplier nanos;
    private final Map<SocketAddress, PeerState> peers = new HashMap<>();

    private static final class PeerState {
        /// The names of the polling tasks that currently cannot reach the peer. The outage ends when this set
        /// is empty.
        final Set<String> failing = new HashSet<>();

        boolean reached;
        boolean warned;
        long since;
        Duration grace = START_GRACE;
    }

    /// @param nanos a monotonic clock, such as `System.nanoTime`
    public ReachabilityLog(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public synchronized void responded(SocketAddress address, String feed) {
        PeerState peer = peers.computeIfAbsent(address, _ -> new PeerState());
        peer.reached = true;
        if (peer.failing.remove(feed) && peer.failing.isEmpty() && peer.warned)
            log.info("peer is reachable again peer={}", address);
    }

    public synchronized void failed(SocketAddress address, String feed, PeerUnreachableException cause) {
        PeerState peer = peers.computeIfAbsent(address, _ -> new PeerState());
        long now = nanos.getAsLong();
        if (peer.failing.isEmpty()) {
            peer.since = now;
            peer.warned = false;
            peer.grace = peer.reached ? RECONNECT_GRACE : START_GRACE;
            if (peer.reached)
                log.info(
                        "lost contact with a peer (Carrel will retry) peer={} cause=\"{}\"",
                        address,
                        cause.getMessage());
            else
                log.info(
                        "waiting for a peer that has not started yet peer={} cause=\"{}\"",
                        address,
                        cause.getMessage());
        }
        peer.failing.add(feed);
        Duration lasted = Duration.ofNanos(now - peer.since);
        if (peer.warned || lasted.compareTo(peer.grace) < 0) return;
        peer.warned = true;
        log.warn("peer is unreachable peer={} for_s={} cause=\"{}\"", address, lasted.toSeconds(), cause.getMessage());
    }

    /// Records that the named polling task no longer polls the peer.
    public synchronized void stopped(SocketAddress address, String feed) {
        PeerState peer = peers.get(address);
        if (peer == null) return;
        peer.failing.remove(feed);
        if (peer.failing.isEmpty()) peers.remove(address);
    }
}
