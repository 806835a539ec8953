package org.carrel.feature.usage.api;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.carrel.feature.usage.model.Use;

/// What some periods come to.
/// @param millis of each use; those without time are left out
/// @param starts that somebody waited for: each session that was not taken warm is one, and each
///               rented machine that somebody was given
/// @param waitedMillis by people, in the queue and while it started
public record Sums(Map<Use, Long> millis, Drawn drawn, int starts, long waitedMillis) {
    public static final Sums NOTHING = new Sums(Map.of(), Drawn.NOTHING, 0, 0);

    public Sums {
        Map<Use, Long> sorted = new EnumMap<>(Use.class);
        sorted.putAll(millis);
        millis = Collections.unmodifiableMap(sorted);
    }

    public Sums plus(Sums other) {
        Map<Use, Long> both = new EnumMap<>(Use.class);
        both.putAll(millis);
        other.millis.forEach((use, time) -> both.merge(use, time, Long::sum));
        return new Sums(both, drawn.plus(other.drawn), starts + other.starts, waitedMillis + other.waitedMillis);
    }

    public Duration time(Use use) {
        return Duration.ofMillis(millis.getOrDefault(use, 0L));
    }

    public Duration time() {
        return Duration.ofMillis(millis.values().stream().mapToLong(it -> it).sum());
    }

    /// In which somebody could have used it.
    public Duration somebodys() {
        return time(Use.USED).plus(time(Use.IDLE));
    }
}
