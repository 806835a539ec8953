package org.carrel.domain.session;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One reading of the kernel's memory counters for a session (docs/adr/0088).
/// @param kills how many of the session's processes the kernel has killed, whichever limit was the cause
/// @param own the session's cgroup
/// @param enclosing the cgroups above it, nearest first
public record MemoryCounters(long kills, Level own, List<Level> enclosing) {
    public static final MemoryCounters NONE = new MemoryCounters(0, Level.UNLIMITED, List.of());

    /// @param limitBytes the cgroup's limit, or 0 if it has none
    /// @param hits a number that rises when the cgroup runs into its own limit
    /// @param mayHaveHit whether other evidence points to this limit, where the hits cannot be counted
    public record Level(long limitBytes, long hits, boolean mayHaveHit) {
        public static final Level UNLIMITED = new Level(0, 0);

        public Level(long limitBytes, long hits) {
            this(limitBytes, hits, false);
        }

        boolean wasHitSince(Level before) {
            return limitBytes > 0 && hits > before.hits;
        }
    }

    public MemoryCounters {
        enclosing = List.copyOf(enclosing);
    }

    /// Attributes the latest kill to the innermost of the most recently hit limits, or else to the machine.
    /// @param earlier readings from before the kill, newest first
    public MemoryKill explainKill(List<MemoryCounters> earlier, Instant now) {
        for (MemoryCounters before : earlier) {
            // To count swap, Carrel lowers a limit for the moment of the kill (docs/adr/0098).
            long limit = Math.max(own.limitBytes, before.own.limitBytes);
            if (own.wasHitSince(before.own)) return new MemoryKill(now, kills, MemoryKill.Limit.SESSION, limit);
            Optional<Level> shared = enclosingHitSince(before);
            if (shared.isPresent()) return new MemoryKill(now, kills, MemoryKill.Limit.SHARED, shared.get().limitBytes);
        }
        if (own.mayHaveHit) return new MemoryKill(now, kills, MemoryKill.Limit.SESSION, own.limitBytes);
        for (Level level : enclosing)
            if (level.mayHaveHit) return new MemoryKill(now, kills, MemoryKill.Limit.SHARED, level.limitBytes);
        return new MemoryKill(now, kills, MemoryKill.Limit.MACHINE, 0);
    }

    private Optional<Level> enclosingHitSince(MemoryCounters before) {
        for (int i = 0; i < enclosing.size(); i++)
            if (enclosing.get(i).wasHitSince(i < before.enclosing.size() ? before.enclosing.get(i) : Level.UNLIMITED))
                return Optional.of(enclosing.get(i));
        return Optional.empty();
    }
}
