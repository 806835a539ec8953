package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.text.Message;
import org.carrel.feature.pools.model.PoolEvent.Refusal;

/// Delays launches with exponential backoff while the cloud provider rejects them. A successful launch resets the
/// delay.
/// @param refusals the number of consecutive rejections
record LaunchBackoff(int refusals, Instant until, Message reason) {
    static final LaunchBackoff OFF = new LaunchBackoff(0, Instant.EPOCH, Message.EMPTY);

    LaunchBackoff refused(Refusal refusal, Instant now) {
        return switch (refusal) {
            case THROTTLED ->
                increase(
                        Duration.ofSeconds(2),
                        now,
                        Message.of("machine.throttled", "the cloud provider is rate limiting requests"));
            case CAPACITY ->
                increase(
                        Duration.ofSeconds(10),
                        now,
                        Message.of("machine.no-capacity", "the cloud provider has no capacity for this machine type"));
            case IMPOSSIBLE ->
                increase(
                        Duration.ofMinutes(1),
                        now,
                        Message.of(
                                "machine.rejected",
                                "the cloud provider rejected the pool's settings; see the log for the reason"));
            // An immediate retry is safe, because the token makes the launch idempotent.
            case UNANSWERED, OTHERWISE -> this;
        };
    }

    /// Increases the delay. Rejections that arrive during the current delay do not increase it again.
    private LaunchBackoff increase(Duration initialDelay, Instant now, Message newReason) {
        if (until.isAfter(now)) return this;
        return new LaunchBackoff(
                refusals + 1, now.plus(initialDelay.multipliedBy(1L << Math.min(refusals, 5))), newReason);
    }

    Optional<Message> pauseReason(Instant now) {
        return until.isAfter(now)
                ? Optional.of(reason.then(Message.of(
                        "machine.next-attempt",
                        "the next attempt is in {time}",
                        DurationFormat.message(Duration.between(now, until)))))
                : Optional.empty();
    }
}
