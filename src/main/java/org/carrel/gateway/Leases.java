package org.carrel.gateway;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.session.access.Admission.Verdict.Open;
import org.carrel.session.access.SocketOwner;

/// The leases one event loop holds.
final class Leases {
    private final Loop loop;
    private final Map<LeaseKey, HeldLease> held = new HashMap<>();
    private boolean revoked;

    Leases(Loop loop) {
        this.loop = loop;
    }

    /// @return one that still holds
    Optional<HeldLease> find(LeaseKey key) {
        HeldLease found = held.get(key);
        if (found == null) return Optional.empty();
        if (found.isStillAllowed()) return Optional.of(found);
        revoked |= found.isRevoked();
        forget(found);
        return Optional.empty();
    }

    /// Two requests may have asked for the same at once; then the first answer stays.
    HeldLease hold(LeaseKey key, Open open, Optional<SocketOwner> socketOwner, long now) {
        Optional<HeldLease> other = find(key);
        if (other.isPresent()) {
            open.lease().close();
            return other.get();
        }
        HeldLease lease = new HeldLease(key, open, socketOwner, loop, now);
        held.put(key, lease);
        return lease;
    }

    void forget(HeldLease lease) {
        held.remove(lease.key, lease);
        lease.end();
    }

    /// @param recheck something may have been revoked
    void tick(long now, boolean recheck) {
        held.values().removeIf(lease -> {
            if (lease.tick(now, recheck)) return false;
            revoked |= lease.isRevoked();
            lease.end();
            return true;
        });
    }

    /// Whether a lease that is in use was revoked since the last call. Another node can do that without a new view.
    boolean takeRevoked() {
        boolean any = revoked;
        revoked = false;
        return any;
    }

    void endAll() {
        held.values().forEach(HeldLease::end);
        held.clear();
    }
}
