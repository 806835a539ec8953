package org.carrel.gateway.proxy;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.session.access.Admission.Verdict.Open;
import org.carrel.session.access.SocketOwner;

/// The leases that one event loop holds. Each lease permits forwarding one user's traffic to one session.
public final class Leases {
    private final EventLoopContext loop;
    private final Map<LeaseKey, HeldLease> held = new HashMap<>();
    private final Runnable onAdded;
    private boolean revoked;

    public Leases(EventLoopContext loop, Runnable onAdded) {
        this.loop = loop;
        this.onAdded = onAdded;
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /// Returns the lease for the key if it is still valid.
    public Optional<HeldLease> find(LeaseKey key) {
        HeldLease found = held.get(key);
        if (found == null) return Optional.empty();
        if (found.isStillAllowed()) return Optional.of(found);
        revoked |= found.isRevoked();
        forget(found);
        return Optional.empty();
    }

    /// Stores a new lease. If two requests obtained the same lease concurrently, the first is kept.
    public HeldLease hold(LeaseKey key, Open open, Optional<SocketOwner> socketOwner, long now) {
        Optional<HeldLease> other = find(key);
        if (other.isPresent()) {
            open.lease().close();
            return other.get();
        }
        HeldLease lease = new HeldLease(key, open, socketOwner, loop, now);
        held.put(key, lease);
        onAdded.run();
        return lease;
    }

    void forget(HeldLease lease) {
        held.remove(lease.key, lease);
        lease.end();
    }

    /// @param recheck whether access may have been revoked
    public void tick(long now, boolean recheck) {
        held.values().removeIf(lease -> {
            if (lease.tick(now, recheck)) return false;
            revoked |= lease.isRevoked();
            lease.end();
            return true;
        });
    }

    /// Returns whether a lease that is in use was revoked since the last call. Watching the cluster's [View] is not
    /// enough to detect this, because another node can revoke a lease without changing the view.
    public boolean takeRevoked() {
        boolean any = revoked;
        revoked = false;
        return any;
    }

    public void endAll() {
        held.values().forEach(HeldLease::end);
        held.clear();
    }
}
