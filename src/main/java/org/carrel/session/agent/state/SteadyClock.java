package org.carrel.session.agent.state;

import java.time.Instant;
import java.time.InstantSource;

/// A clock that reads the system time once and then advances with `System.nanoTime`. It ignores later changes to the
/// system time, which could otherwise trigger reservation timeouts or idle timeouts.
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
