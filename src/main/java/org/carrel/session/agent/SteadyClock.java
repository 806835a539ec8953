package org.carrel.session.agent;

import java.time.Instant;
import java.time.InstantSource;

/// A clock that starts at the wall-clock time and then advances with the monotonic clock. Changing the system clock
/// therefore cannot expire reservations or make sessions idle.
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
