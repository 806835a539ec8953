package org.carrel.peer.transport;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Tracks how long each peer has been unavailable. Peers are polled continuously for updates, so an outage is detected
/// within a second. This class is thread-safe.
final class PeerOutages {
    /// An address that has not been called for this long is assumed to have left the cluster.
    private static final Duration RETENTION = Duration.ofMinutes(1);

    private final Duration startupTimeout;
    /// How long a restarted peer still counts as starting up, measured from its first response.
    private final Duration settling;
    private final LongSupplier nanos;
    private final Map<SocketAddress, Outage> outages = new ConcurrentHashMap<>();

    /// @param updated the time of the last failed call or, if the outage is over, of the first response
    private record Outage(long since, long updated, boolean over) {}

    /// @param startupTimeout how long a peer may take to start; after this time, calls fail without retrying
    /// @param nanos a monotonic clock, such as `System.nanoTime`
    PeerOutages(Duration startupTimeout, LongSupplier nanos) {
        this.startupTimeout = startupTimeout;
        this.settling = startupTimeout.dividedBy(3);
        this.nanos = nanos;
    }

    void recordFailure(SocketAddress peer) {
        long now = nanos.getAsLong();
        outages.values().removeIf(outage -> now - outage.updated > RETENTION.toNanos());
        outages.merge(
                peer,
                new Outage(now, now, false),
                (before, fresh) -> before.over ? fresh : new Outage(before.since, now, false));
    }

    void recordResponse(SocketAddress peer) {
        outages.computeIfPresent(peer, (_, it) -> it.over ? it : new Outage(it.since, nanos.getAsLong(), true));
    }

    /// Returns whether the peer is probably restarting or has just restarted.
    ///
    /// The result stays true for a while after the peer responds again. At that point, slower calls may still be
    /// pending, and failed calls may still be waiting to retry.
    boolean isRestarting(SocketAddress peer) {
        Outage outage = outages.get(peer);
        if (outage == null) return false;
        long now = nanos.getAsLong();
        return outage.over ? now - outage.updated < settling.toNanos() : now - outage.since < startupTimeout.toNanos();
    }

    int size() {
        return outages.size();
    }
}
