package org.carrel.session.agent;

import java.time.Instant;
import java.time.InstantSource;

/// Wall time as it was at the start, carried on by the monotonic clock: when somebody sets the machine's clock, no
/// reservation expires and no session becomes idle by that.
public final class SteadyClock implements InstantSource {
    private final Instant start;
    private final long startNanos;

    private SteadyClock(Instant start, long startNanos) {
        this.start = start;
        this.startNanos = startNanos;
    }

    public static SteadyClock from(InstantSource wall) {
        return new SteadyClock(wall.instant(), System.nanoTime());
    }

    @Override
    public Instant instant() {
        return start.plusNanos(System.nanoTime() - startNanos);
    }
}
