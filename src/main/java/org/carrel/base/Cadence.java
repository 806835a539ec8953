package org.carrel.base;

import java.time.Duration;
import java.util.function.LongSupplier;

/// The pauses of one thread that looks at something again and again. They end at whole multiples of their length, on a
/// clock that all threads share, so an idle program wakes once for all its looks: waking costs more than a look does.
/// No pause is longer than was asked for. The first is whole, since what was just opened needs no look yet.
public final class Cadence {
    private final LongSupplier nanoTime;
    private boolean begun;

    public Cadence() {
        this(System::nanoTime);
    }

    Cadence(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public Duration pause(Duration every) {
        long past = begun ? Math.floorMod(nanoTime.getAsLong(), every.toNanos()) : 0;
        begun = true;
        return every.minusNanos(past);
    }

    public void sleep(Duration every) throws InterruptedException {
        Thread.sleep(pause(every));
    }
}
