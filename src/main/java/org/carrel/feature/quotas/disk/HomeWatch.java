package org.carrel.feature.quotas.disk;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.carrel.domain.session.SessionId;

/// Decides when to measure one home directory that is in use, and whether its sessions must be stopped.
///
/// A session is stopped only if the home has grown while that session was running. A user whose home is already over
/// its quota can therefore start a session to clean up.
final class HomeWatch {
    static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration SLEEP_INTERVAL = Duration.ofMinutes(30);

    /// The growth beyond the quota that is tolerated, so that users can save their work after the warning.
    private static final int GRACE_PERCENT = 10;
    private static final long MIN_GRACE_BYTES = 16 << 20;

    /// Pauses are at least these multiples of the time that a measurement takes. This limits the load from large homes.
    private static final int REGULAR_PAUSE_FACTOR = 20;
    private static final int URGENT_PAUSE_FACTOR = 2;

    /// One attempt to measure the home.
    /// @param sessions the sessions that were running when the attempt started
    /// @param freeBytes the free space on the disk when the attempt started
    /// @param lastAddition when Carrel last added files to the home
    record Attempt(Set<SessionId> sessions, long limitBytes, long freeBytes, Instant started, Instant lastAddition) {}

    /// The smallest size that the home has had during a session.
    record Baseline(long bytes, long limitBytes, Instant lastAddition) {
        /// A session must not be stopped for what an earlier quota allowed, or for files that Carrel added.
        boolean appliesTo(Attempt attempt) {
            return limitBytes == attempt.limitBytes() && lastAddition.equals(attempt.lastAddition());
        }
    }

    private final Map<SessionId, Baseline> baselines = new HashMap<>();
    private Attempt last = new Attempt(Set.of(), 0, 0, Instant.EPOCH, Instant.EPOCH);
    private Duration took = Duration.ZERO;
    private long bytes;

    Instant lastStarted() {
        return last.started();
    }

    /// Returns whether the home has been measured after its last session had ended.
    boolean isFinished() {
        return last.sessions().isEmpty();
    }

    /// @param isAsleep whether all sessions are asleep
    boolean isDue(Attempt next, boolean isAsleep) {
        if (!next.sessions().equals(last.sessions())
                || next.limitBytes() != last.limitBytes()
                || !next.lastAddition().equals(last.lastAddition())) return true;
        Duration pause = Duration.between(last.started(), next.started()).minus(took);
        if (pause.compareTo(isAsleep ? SLEEP_INTERVAL : INTERVAL) >= 0
                && pause.compareTo(took.multipliedBy(REGULAR_PAUSE_FACTOR)) >= 0) return true;
        // Reading the free space costs almost nothing, and shows how much this home may have grown.
        long possibleBytes = bytes + Math.max(0, last.freeBytes() - next.freeBytes());
        Optional<Long> limit = Optional.of(last.limitBytes());
        boolean isUrgent = DiskLevel.of(possibleBytes, limit) != DiskLevel.of(bytes, limit)
                || !exceeding(possibleBytes).isEmpty();
        return isUrgent && pause.compareTo(took.multipliedBy(URGENT_PAUSE_FACTOR)) >= 0;
    }

    /// @param measuredBytes empty if the attempt failed
    /// @return the sessions to stop
    Set<SessionId> complete(Attempt attempt, OptionalLong measuredBytes, Instant ended) {
        baselines.values().removeIf(baseline -> !baseline.appliesTo(attempt));
        baselines.keySet().retainAll(attempt.sessions());
        last = attempt;
        took = Duration.between(attempt.started(), ended);
        if (measuredBytes.isEmpty()) return Set.of();
        bytes = measuredBytes.getAsLong();
        for (SessionId session : attempt.sessions())
            lowerBaseline(session, new Baseline(bytes, attempt.limitBytes(), attempt.lastAddition()));
        return exceeding(bytes);
    }

    void lowerBaseline(SessionId session, Baseline baseline) {
        baselines.merge(session, baseline, BinaryOperator.minBy(Comparator.comparingLong(Baseline::bytes)));
    }

    private Set<SessionId> exceeding(long size) {
        long grace = Math.max(MIN_GRACE_BYTES, last.limitBytes() * GRACE_PERCENT / 100);
        return baselines.entrySet().stream()
                .filter(baseline ->
                        size > Math.max(last.limitBytes(), baseline.getValue().bytes()) + grace)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
