package org.carrel.base.mail;

import java.time.Duration;
import java.time.Instant;

/// Limits the number of emails in any minute. A few emails may go at once, and the rest are spread evenly, so that a
/// long list makes steady progress. This class is not thread-safe.
final class MailPace {
    private final Duration spacing;
    private final Duration burst;
    /// When the next email would be due if all emails had been spread evenly.
    private Instant scheduled = Instant.EPOCH;

    MailPace(int perMinute) {
        int atOnce = Math.ceilDiv(perMinute, 6);
        spacing = Duration.ofMinutes(1).dividedBy(perMinute - atOnce);
        burst = spacing.multipliedBy(atOnce - 1);
    }

    Instant nextAllowed() {
        return scheduled.minus(burst);
    }

    void recordSent(Instant now) {
        scheduled = (now.isAfter(scheduled) ? now : scheduled).plus(spacing);
    }
}
