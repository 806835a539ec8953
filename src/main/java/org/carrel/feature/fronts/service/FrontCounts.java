package org.carrel.feature.fronts.service;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/// What a front counts. Any thread.
public final class FrontCounts {
    final AtomicInteger open = new AtomicInteger();
    final AtomicInteger waiting = new AtomicInteger();
    final LongAdder served = new LongAdder();
    final LongAdder elsewhere = new LongAdder();
    final LongAdder refusedCommands = new LongAdder();
    final LongAdder fromClients = new LongAdder();
    final LongAdder toClients = new LongAdder();
    private final Map<Ended, LongAdder> ended = new EnumMap<>(Ended.class);

    /// gets how long each client waited for its copy, in nanoseconds
    volatile LongConsumer waits = _ -> {};
    /// the same of each answer, from its question to its beginning
    volatile LongConsumer answers = _ -> {};

    FrontCounts() {
        for (Ended why : Ended.values()) ended.put(why, new LongAdder());
    }

    void ended(Ended why) {
        ended.getOrDefault(why, new LongAdder()).increment();
    }

    /// Where times are told from now on.
    public void timedBy(LongConsumer waited, LongConsumer answered) {
        waits = waited;
        answers = answered;
    }

    /// connections that are on a copy
    public int open() {
        return open.get();
    }

    /// clients that wait for a copy
    public int waiting() {
        return waiting.get();
    }

    /// connections that have been on a copy
    public long served() {
        return served.sum();
    }

    /// how often another copy was tried
    public long elsewhere() {
        return elsewhere.sum();
    }

    public long refusedCommands() {
        return refusedCommands.sum();
    }

    public long fromClients() {
        return fromClients.sum();
    }

    public long toClients() {
        return toClients.sum();
    }

    /// how many ended so
    public long of(Ended why) {
        return ended.getOrDefault(why, new LongAdder()).sum();
    }
}
