package org.carrel.domain.idle;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.Optional;

/// When an app's sessions may be stopped by themselves.
/// @param after   without use for so long; empty: never
/// @param warning how long before the stop the user is warned
/// @param maxLife after which a session is stopped even in use; empty: never
/// @param usual   `after` is the default, since nobody chose it
public record IdlePolicy(Optional<Duration> after, Duration warning, Optional<Duration> maxLife, boolean usual) {
    public static final IdlePolicy DEFAULT =
            new IdlePolicy(Optional.of(Duration.ofHours(2)), Duration.ofMinutes(5), Optional.empty(), true);

    /// for what nobody uses by hand
    public static final IdlePolicy NEVER = new IdlePolicy(Optional.empty(), Duration.ZERO, Optional.empty());

    /// Chosen by somebody.
    public IdlePolicy(Optional<Duration> after, Duration warning, Optional<Duration> maxLife) {
        this(after, warning, maxLife, false);
    }

    public IdlePolicy {
        require(
                after.isEmpty() || !after.get().isNegative() && !after.get().isZero(),
                "the idle timeout must be greater than 0");
        require(!warning.isNegative(), "the idle warning time cannot be negative");
        require(
                maxLife.isEmpty()
                        || !maxLife.get().isNegative() && !maxLife.get().isZero(),
                "`max-life` must be greater than 0");
    }
}
