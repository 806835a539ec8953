package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// How a student's folder differs from the handout. The component names are stored and must not change.
/// @param files the number of files that the student has added or changed
/// @param lastChange the newest modification time of those files
/// @param complete whether the whole folder was compared
/// @param leftOut the first hidden files, links and package libraries, which are not collected
public record WorkChanges(int files, @Nullable Instant lastChange, boolean complete, List<String> leftOut) {
    static final WorkChanges UNKNOWN = new WorkChanges(0, null, false, List.of());

    /// A student can set any time on a file, including one that a browser cannot show.
    private static final long MAX_SECOND = 1L << 33;

    static WorkChanges of(
            Optional<Baseline> baseline, List<Fingerprint> files, boolean isComplete, List<String> leftOut) {
        if (baseline.isEmpty()) return new WorkChanges(0, null, false, leftOut);
        var times = files.stream()
                .filter(baseline.get()::isWork)
                .mapToLong(Fingerprint::modifiedSecond)
                .summaryStatistics();
        Instant last = times.getCount() == 0 ? null : Instant.ofEpochSecond(Math.clamp(times.getMax(), 0, MAX_SECOND));
        return new WorkChanges((int) times.getCount(), last, isComplete, leftOut);
    }

    /// Returns `untouched`, `changed`, `late` or `unknown`. The status is not stored, because an extension changes it.
    String status(@Nullable Instant deadline) {
        if (lastChange == null) return complete ? "untouched" : "unknown";
        return deadline != null && lastChange.isAfter(deadline) ? "late" : "changed";
    }
}
