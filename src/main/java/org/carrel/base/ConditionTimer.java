package org.carrel.base;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// Measures for how long this process has observed one condition. Timeouts that use it never compare the clocks of two
/// machines.
public final class ConditionTimer {
    private final InstantSource time;
    private Optional<Object> observed = Optional.empty();
    private Instant since = Instant.EPOCH;

    public ConditionTimer(InstantSource time) {
        this.time = time;
    }

    /// @param condition restarts the timer unless it equals the condition of the previous call
    public Duration elapsed(Object condition) {
        if (!observed.equals(Optional.of(condition))) {
            observed = Optional.of(condition);
            since = time.instant();
        }
        return Duration.between(since, time.instant());
    }

    public boolean hasLasted(Object condition, Duration duration) {
        return elapsed(condition).compareTo(duration) >= 0;
    }

    public void reset() {
        observed = Optional.empty();
    }
}
