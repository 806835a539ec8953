package org.carrel.domain.node;

import java.time.Duration;

/// Computes the delay before a service that has exited is restarted. The delay starts at 1 second and doubles up to 1
/// minute. It is reset once the service has run for a minute.
public final class RestartBackoff {
    public static final Duration INITIAL_DELAY = Duration.ofSeconds(1);
    public static final Duration MAX_DELAY = Duration.ofMinutes(1);
    public static final Duration RESET_AFTER = Duration.ofMinutes(1);

    private RestartBackoff() {}

    /// @param failures the number of consecutive failures, at least 1
    public static Duration delay(int failures) {
        if (failures > 6) return MAX_DELAY;
        Duration delay = INITIAL_DELAY.multipliedBy(1L << failures - 1);
        return delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY;
    }
}
