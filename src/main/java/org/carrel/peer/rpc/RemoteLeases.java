package org.carrel.peer.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.carrel.base.RandomBytes;
import org.carrel.domain.machine.NodeId;
import org.carrel.peer.rpc.NodeMessages.LeaseUse;
import org.carrel.session.access.Lease;

/// Tracks the leases that other gateways hold on this node's sessions. Activity that a gateway reports counts like
/// local activity. A lease expires if it is not reported for one minute, because its gateway is then assumed to be
/// down.
final class RemoteLeases implements AutoCloseable {
    static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(60);
    /// The maximum total number of leases across all gateways.
    static final int MAX_LEASES = 100_000;

    private final Map<String, HeldLease> leases = new ConcurrentHashMap<>();
    private volatile long lastSweepNanos = System.nanoTime();

    private static final class HeldLease {
        final NodeId gateway;
        final Lease lease;
        int connections;
        long lastReportNanos = System.nanoTime();

        HeldLease(NodeId gateway, Lease lease) {
            this.gateway = gateway;
            this.lease = lease;
        }
    }

    /// Registers a lease for a gateway.
    /// @return the ID that the gateway uses to report the lease
    /// @throws IllegalArgumentException if there are too many leases, in which case the given lease is closed
    String register(NodeId gateway, Lease lease) {
        removeExpired();
        if (leases.size() >= MAX_LEASES) {
            lease.close();
            throw new IllegalArgumentException(
                    "other gateways have too many open connections to the sessions on this node");
        }
        String name = RandomBytes.hex(12);
        leases.put(name, new HeldLease(gateway, lease));
        return name;
    }

    NodeMessages.EndedLeases report(NodeId gateway, List<LeaseUse> uses) {
        removeExpired();
        List<String> over = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (LeaseUse use : uses) {
            HeldLease known = leases.get(use.lease());
            if (known == null || !known.gateway.equals(gateway)) {
                over.add(use.lease());
                unknown.add(use.lease());
                continue;
            }
            synchronized (known) {
                known.lastReportNanos = System.nanoTime();
                if (use.input()) known.lease.recordInput(1);
                int now = Math.max(0, use.connections());
                if (now != known.connections) known.lease.connections(now - known.connections);
                known.connections = now;
            }
            boolean ended = use.closed() || !known.lease.stillAllowed();
            if (ended && leases.remove(use.lease(), known)) known.lease.close();
            if (ended && !use.closed()) over.add(use.lease());
        }
        return new NodeMessages.EndedLeases(over, unknown);
    }

    private void removeExpired() {
        long now = System.nanoTime();
        if (now - lastSweepNanos < TimeUnit.SECONDS.toNanos(5)) return;
        lastSweepNanos = now;
        leases.forEach((name, known) -> {
            if (now - known.lastReportNanos > LIFETIME_NANOS && leases.remove(name, known)) known.lease.close();
        });
    }

    @Override
    public void close() {
        leases.values().forEach(known -> known.lease.close());
        leases.clear();
    }
}
