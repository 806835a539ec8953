package org.carrel.domain.content;

import java.time.Duration;

/// How soon a failed download is repeated. Each delay is as long as the content has been missing, so it doubles.
public enum RetryPace {
    /// For content that a command is waiting for.
    URGENT(Duration.ofMillis(500), Duration.ofSeconds(2)),
    /// For content that sessions need.
    STEADY(Duration.ofSeconds(10), Duration.ofSeconds(10)),
    /// For content whose only copy may be gone for good.
    SLOWING(Duration.ofSeconds(10), Duration.ofMinutes(10));

    private final Duration min;
    private final Duration max;

    RetryPace(Duration min, Duration max) {
        this.min = min;
        this.max = max;
    }

    public Duration min() {
        return min;
    }

    Duration clamp(Duration delay) {
        return Duration.ofMillis(Math.clamp(delay.toMillis(), min.toMillis(), max.toMillis()));
    }
}
