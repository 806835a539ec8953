package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.feature.pools.model.PoolEvent.Refusal;

/// The engine refuses to launch: it is asked less and less often, until it launches something.
/// @param refusals in a row
record LaunchBackoff(int refusals, Instant until, String why) {
    static final LaunchBackoff OFF = new LaunchBackoff(0, Instant.EPOCH, "");

    LaunchBackoff refused(Refusal refusal, Instant now) {
        return switch (refusal) {
            case THROTTLED -> longer(Duration.ofSeconds(2), now, "the cloud provider is rate limiting requests");
            case CAPACITY ->
                longer(Duration.ofSeconds(10), now, "the cloud provider has no capacity for this machine type");
            case IMPOSSIBLE ->
                longer(
                        Duration.ofMinutes(1),
                        now,
                        "the cloud provider rejected the pool's settings; see the log for the reason");
            // it can be asked again at once: the token makes it safe
            case UNANSWERED, OTHERWISE -> this;
        };
    }

    /// Refusals of one moment count once.
    private LaunchBackoff longer(Duration first, Instant now, String because) {
        if (until.isAfter(now)) return this;
        return new LaunchBackoff(refusals + 1, now.plus(first.multipliedBy(1L << Math.min(refusals, 5))), because);
    }

    Optional<String> hindrance(Instant now) {
        return until.isAfter(now)
                ? Optional.of(why + "; the next attempt is in " + DurationFormat.words(Duration.between(now, until)))
                : Optional.empty();
    }
}
