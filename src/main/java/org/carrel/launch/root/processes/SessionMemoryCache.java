package org.carrel.launch.root.processes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.root.host.ProcStat;

/// Measures the proportional set size (PSS) of sessions. The kernel walks all pages of a process for this, which takes
/// milliseconds for R. A result is therefore reused until one of the session's processes gains or loses a page, or
/// enough sessions have started or ended. This class is thread-safe.
final class SessionMemoryCache {
    /// The PSS also changes when another process maps or releases a shared page, so every result expires.
    static final Duration MAX_AGE = Duration.ofMinutes(1);
    /// On average, one start or end expires at most this many results. The more sessions share a page, the less
    /// one of them changes the others' shares.
    static final int READINGS_PER_CHANGE = 20;

    private final LongUnaryOperator pssOfProcess;
    private final LongSupplier nanoTime;
    private final Map<SessionId, Reading> readings = new ConcurrentHashMap<>();
    private final AtomicLong startsAndEnds = new AtomicLong();

    /// @param faults reveals a write to a page that was shared with a parent, which leaves the resident size unchanged
    private record Pages(long pid, long start, long faults, long resident) {}

    private record Reading(List<Pages> pages, long startsAndEnds, long nanos, long bytes) {}

    SessionMemoryCache(LongUnaryOperator pssOfProcess, LongSupplier nanoTime) {
        this.pssOfProcess = pssOfProcess;
        this.nanoTime = nanoTime;
    }

    long bytesOf(SessionId id, List<ProcStat> processes) {
        List<Pages> pages = new ArrayList<>();
        for (ProcStat it : processes) pages.add(new Pages(it.pid(), it.start(), it.pageFaults(), it.residentPages()));
        Reading last = readings.get(id);
        long changes = last == null ? startsAndEnds.incrementAndGet() : startsAndEnds.get();
        long now = nanoTime.getAsLong();
        if (last != null
                && (changes - last.startsAndEnds()) * READINGS_PER_CHANGE < readings.size()
                && now - last.nanos() < MAX_AGE.toNanos()
                && last.pages().equals(pages)) return last.bytes();
        long bytes = 0;
        for (ProcStat process : processes) bytes += pssOfProcess.applyAsLong(process.pid());
        readings.put(id, new Reading(pages, changes, now, bytes));
        return bytes;
    }

    void forget(SessionId id) {
        if (readings.remove(id) != null) startsAndEnds.incrementAndGet();
    }
}
