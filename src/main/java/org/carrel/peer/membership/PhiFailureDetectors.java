package org.carrel.peer.membership;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// A thread-safe registry of the failure detectors of one membership run. Pekko creates the detectors by reflection, so
/// each detector looks up its registry by an ID in the configuration.
final class PhiFailureDetectors implements AutoCloseable {
    static final String KEY = "carrel-registry";
    /// The maximum phi value that is reported. Phi is unbounded and can be infinite, but higher values add no
    /// information.
    static final double MAX_REPORTED_PHI = 100;

    private static final Map<String, PhiFailureDetectors> OPEN = new ConcurrentHashMap<>();

    /// A snapshot of one failure detector.
    /// @param phi the phi value, capped at 100
    /// @param available whether the monitored node counts as reachable. This can be true above the threshold if the
    ///     local process was paused
    /// @param sinceHeartbeat the time since the last heartbeat
    record Snapshot(double phi, double threshold, boolean available, Duration sinceHeartbeat) {}

    private final String id = UUID.randomUUID().toString();
    private final LongSupplier pausedNanos;
    private final Map<String, PhiFailureDetector> detectors = new ConcurrentHashMap<>();

    /// @param pausedNanos supplies the total time for which this process has been paused, in nanoseconds; never
    ///     decreases
    PhiFailureDetectors(LongSupplier pausedNanos) {
        this.pausedNanos = pausedNanos;
        OPEN.put(id, this);
    }

    String id() {
        return id;
    }

    static PhiFailureDetectors byId(String id) {
        PhiFailureDetectors registry = OPEN.get(id);
        if (registry == null)
            throw new IllegalStateException("the failure detector registry " + id
                    + " no longer exists, because the cluster membership service has stopped");
        return registry;
    }

    /// Registers the detector for a node.
    /// @param address the node's address in Pekko's format, such as `pekko://carrel-lab@10.0.0.2:7444`
    void put(String address, PhiFailureDetector detector) {
        detectors.put(hostAndPort(address), detector);
    }

    long pausedNanos() {
        return pausedNanos.getAsLong();
    }

    /// Returns a snapshot of the failure detector for a peer.
    /// @param address the peer's address as host:port
    /// @return empty if this node is not one of the nine nodes that monitor the peer
    Optional<Snapshot> snapshot(String address) {
        PhiFailureDetector detector = detectors.get(address);
        if (detector == null || !detector.isMonitoring()) return Optional.empty();
        return Optional.of(new Snapshot(
                Math.min(MAX_REPORTED_PHI, detector.phi()),
                detector.threshold(),
                detector.isAvailable(),
                Duration.ofNanos(Math.max(0, detector.nanosSinceHeartbeat()))));
    }

    /// Returns the time since a node's last heartbeat, excluding local pauses, or 0 if the node is not monitored.
    /// @param address the node's address as host:port
    long unresponsiveNanos(String address) {
        PhiFailureDetector detector = detectors.get(address);
        return detector == null ? 0 : detector.unresponsiveNanos();
    }

    /// Removes the detectors of nodes that are no longer members.
    void retainOnly(Set<String> addresses) {
        detectors.keySet().retainAll(addresses);
    }

    private static String hostAndPort(String address) {
        return address.substring(address.lastIndexOf('@') + 1);
    }

    @Override
    public void close() {
        OPEN.remove(id);
    }
}
