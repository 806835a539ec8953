package org.carrel.session.agent.state;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.MemoryKill;

/// Finds the kills in successive readings of one session's memory counters. This class is thread-safe.
public final class MemoryHistory {
    /// A killed process takes a moment to exit. A session that lives longer than this has survived the kill.
    private static final Duration EXIT_TIME = Duration.ofSeconds(3);

    /// Two readings are kept, because one can fall between the hit of a limit and the kill.
    private List<MemoryCounters> readings = List.of(MemoryCounters.NONE);
    private boolean wasRead;
    private Optional<MemoryKill> lastKill = Optional.empty();
    private boolean hasSurvived = true;

    public synchronized void restore(MemoryKill kill) {
        lastKill = Optional.of(kill);
    }

    /// @return the kill that this reading reveals, if any
    synchronized Optional<MemoryKill> add(MemoryCounters counters, Instant now) {
        boolean isNewKill = counters.kills() > lastKill.map(MemoryKill::count).orElse(0L);
        if (isNewKill) {
            lastKill = Optional.of(counters.explainKill(readings, Instant.ofEpochMilli(now.toEpochMilli())));
            hasSurvived = false;
        }
        readings = wasRead && !isNewKill ? List.of(counters, readings.getFirst()) : List.of(counters);
        wasRead = true;
        return isNewKill ? lastKill : Optional.empty();
    }

    public synchronized void recordAlive(Instant at) {
        if (lastKill.isPresent() && at.isAfter(lastKill.get().at().plus(EXIT_TIME))) hasSurvived = true;
    }

    public synchronized Optional<MemoryKill> lastKill() {
        return lastKill;
    }

    /// Returns the last kill, unless the session is known to have survived it.
    synchronized Optional<MemoryKill> possiblyFatalKill() {
        return hasSurvived ? Optional.empty() : lastKill;
    }

    public synchronized boolean wasRead() {
        return wasRead;
    }

    public synchronized boolean isUnlimited() {
        return wasRead && readings.stream().allMatch(it -> it.own().limitBytes() == 0);
    }
}
