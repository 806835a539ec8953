package org.carrel.gateway;

import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// Counts what clients hold, all together and by address, against the limits on connections. From any thread.
final class Places {
    private final Limits.Counts most;
    private final Predicate<InetAddress> isProxy;
    private final AtomicInteger taken = new AtomicInteger();
    private final ConcurrentHashMap<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();

    /// @param isProxy many people come by this address, which has no limit of its own
    Places(Limits.Counts most, Predicate<InetAddress> isProxy) {
        this.most = most;
        this.isProxy = isProxy;
    }

    /// Takes one, to be given back by `leave`.
    boolean enter(InetAddress from) {
        if (taken.incrementAndGet() > most.connections()) {
            taken.decrementAndGet();
            return false;
        }
        int ofAddress = byAddress.merge(from, 1, Integer::sum);
        boolean room = ofAddress <= most.connectionsPerAddress() || isProxy.test(from);
        if (!room) leave(from, 1);
        return room;
    }

    void leave(InetAddress from, int places) {
        taken.addAndGet(-places);
        byAddress.computeIfPresent(from, (address, count) -> count > places ? count - places : null);
    }

    int taken() {
        return taken.get();
    }
}
