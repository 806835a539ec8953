package org.carrel.feature.fronts.service;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/// The thread-safe counters of one TCP front.
public final class FrontCounts {
    final AtomicInteger open = new AtomicInteger();
    final AtomicInteger waiting = new AtomicInteger();
    final LongAdder served = new LongAdder();
    final LongAdder retries = new LongAdder();
    final LongAdder refusedCommands = new LongAdder();
    final LongAdder bytesFromClients = new LongAdder();
    final LongAdder bytesToClients = new LongAdder();
    private final Map<FrontCloseReason, LongAdder> ended = new EnumMap<>(FrontCloseReason.class);

    /// Receives the time that each client waited for a replica, in nanoseconds.
    volatile LongConsumer waitTimes = _ -> {};
    /// Receives the time from each request to the start of its response, in nanoseconds.
    volatile LongConsumer responseTimes = _ -> {};

    FrontCounts() {
        for (FrontCloseReason reason : FrontCloseReason.values()) ended.put(reason, new LongAdder());
    }

    void countClose(FrontCloseReason reason) {
        ended.getOrDefault(reason, new LongAdder()).increment();
    }

    /// Returns the number of clients that are currently connected to a replica.
    public int open() {
        return open.get();
    }

    /// Returns the number of clients that are waiting for a replica.
    public int waiting() {
        return waiting.get();
    }

    /// Returns the total number of clients that have been connected to a replica.
    public long served() {
        return served.sum();
    }

    /// Returns how often a connection had to be retried with another replica.
    public long retries() {
        return retries.sum();
    }

    public long refusedCommands() {
        return refusedCommands.sum();
    }

    public long bytesFromClients() {
        return bytesFromClients.sum();
    }

    public long bytesToClients() {
        return bytesToClients.sum();
    }

    /// Returns the number of connections that ended for this reason.
    public long closedCount(FrontCloseReason reason) {
        return ended.getOrDefault(reason, new LongAdder()).sum();
    }
}
