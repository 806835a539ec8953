package org.carrel.base;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Computes the pauses of one polling thread. Pauses end at multiples of their interval on a shared clock, so that an
/// idle process wakes once for all its polls. Waking costs more than a poll does.
///
/// No pause is longer than the interval. The first pause has the full length, because a component that has just started
/// needs no poll yet.
public final class Cadence {
    private final LongSupplier nanoTime;
    private boolean hasPaused;

    public Cadence() {
        this(System::nanoTime);
    }

    Cadence(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public Duration pause(Duration interval) {
        long past = hasPaused ? Math.floorMod(nanoTime.getAsLong(), interval.toNanos()) : 0;
        hasPaused = true;
        return interval.minusNanos(past);
    }

    public void sleep(Duration interval) throws InterruptedException {
        Thread.sleep(pause(interval));
    }
}
