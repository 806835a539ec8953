package org.carrel.gateway.context;

import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// Enforces the total and per-address limits on client connections. This class is thread-safe.
public final class ConnectionPermits {
    private final GatewayLimits.Counts limits;
    private final Predicate<InetAddress> isProxy;
    private final AtomicInteger inUse = new AtomicInteger();
    private final ConcurrentHashMap<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();

    /// @param isProxy tests whether an address is a trusted proxy, which is exempt from the per-address limit
    ConnectionPermits(GatewayLimits.Counts limits, Predicate<InetAddress> isProxy) {
        this.limits = limits;
        this.isProxy = isProxy;
    }

    /// Tries to acquire one permit, which the caller must release with `release`.
    public boolean tryAcquire(InetAddress from) {
        if (inUse.incrementAndGet() > limits.connections()) {
            inUse.decrementAndGet();
            return false;
        }
        int ofAddress = byAddress.merge(from, 1, Integer::sum);
        boolean allowed = ofAddress <= limits.connectionsPerAddress() || isProxy.test(from);
        if (!allowed) release(from, 1);
        return allowed;
    }

    public void release(InetAddress from, int permits) {
        inUse.addAndGet(-permits);
        byAddress.computeIfPresent(from, (address, count) -> count > permits ? count - permits : null);
    }

    int inUse() {
        return inUse.get();
    }
}
