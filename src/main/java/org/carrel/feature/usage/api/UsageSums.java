package org.carrel.feature.usage.api;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// The totals of a set of usage periods.
/// @param millis the time in each usage category; categories without any time are omitted
/// @param starts how often a user waited for a start. This counts each session that was not a warm session, and each
///     assignment of a cloud instance to a user
/// @param waitedMillis the time that users spent waiting in the queue and during startup
public record UsageSums(Map<UsageCategory, Long> millis, ResourceConsumption drawn, int starts, long waitedMillis) {
    public static final UsageSums NOTHING = new UsageSums(Map.of(), ResourceConsumption.NOTHING, 0, 0);

    public UsageSums {
        Map<UsageCategory, Long> sorted = new EnumMap<>(UsageCategory.class);
        sorted.putAll(millis);
        millis = Collections.unmodifiableMap(sorted);
    }

    public UsageSums plus(UsageSums other) {
        Map<UsageCategory, Long> both = new EnumMap<>(UsageCategory.class);
        both.putAll(millis);
        other.millis.forEach((use, time) -> both.merge(use, time, Long::sum));
        return new UsageSums(both, drawn.plus(other.drawn), starts + other.starts, waitedMillis + other.waitedMillis);
    }

    public Duration time(UsageCategory use) {
        return Duration.ofMillis(millis.getOrDefault(use, 0L));
    }

    public Duration time() {
        return Duration.ofMillis(millis.values().stream().mapToLong(it -> it).sum());
    }

    /// Returns the time during which the session or instance was available to a user, whether used or idle.
    public Duration assignedTime() {
        return time(UsageCategory.USED).plus(time(UsageCategory.IDLE));
    }
}
