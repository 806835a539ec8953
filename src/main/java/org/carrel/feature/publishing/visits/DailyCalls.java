package org.carrel.feature.publishing.visits;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.carrel.cluster.store.RecordType;

/// The calls of one app on one day in UTC. The component names are a storage format.
/// @param byWriter the count of each gateway process. Only that process raises its count, so merging loses no calls
public record DailyCalls(long epochDay, Map<String, Long> byWriter) {
    /// The maximum number of records, which is more than 1,000 apps need for a report.
    private static final int MAX_RECORDS = 40_000;

    public static final RecordType<DailyCalls> TYPE = RecordType.of(
                    "published-calls", DailyCalls.class, DailyCalls::merged, MAX_RECORDS)
            .keptUntil(it -> Instant.EPOCH.plus(Duration.ofDays(it.epochDay + VisitReport.DAYS + 1)));

    public DailyCalls {
        byWriter = Map.copyOf(byWriter);
    }

    DailyCalls plus(long calls, String writer) {
        return merged(new DailyCalls(epochDay, Map.of(writer, byWriter.getOrDefault(writer, 0L) + calls)));
    }

    DailyCalls merged(DailyCalls other) {
        if (equals(other)) return this;
        Map<String, Long> both = new HashMap<>(byWriter);
        other.byWriter.forEach((writer, calls) -> both.merge(writer, calls, Math::max));
        return new DailyCalls(epochDay, both);
    }

    long total() {
        return byWriter.values().stream().mapToLong(Long::longValue).sum();
    }
}
