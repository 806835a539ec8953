package org.carrel.cluster.membership;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Measures how long this process has been paused, for example by a stop signal, CPU starvation or garbage collection.
/// A thread sleeps for 200 ms at a time and adds up how late it wakes. Heartbeats that are missed during a local pause
/// must not count as failures of other nodes.
final class PauseDetector implements AutoCloseable {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /// The wake-up delay that is normal even on an idle machine and does not count as a pause.
    private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// Holds the last wake-up time and the total pause time together, so that they are read atomically.
    private record Sample(long at, long pausedNanos) {}

    private final Thread thread;
    private volatile Sample last = new Sample(System.nanoTime(), 0);
    private volatile boolean closed;

    PauseDetector() {
        thread = Thread.ofPlatform().daemon().name("cluster-pulse").start(this::measure);
    }

    private void measure() {
        while (!closed) {
            LockSupport.parkNanos(INTERVAL_NANOS);
            long now = System.nanoTime();
            last = new Sample(now, last.pausedNanos() + delayNanos(last, now));
        }
    }

    private static long delayNanos(Sample before, long now) {
        return Math.max(0, now - before.at() - INTERVAL_NANOS - TOLERANCE_NANOS);
    }

    /// Returns the total pause time since this detector was created, in nanoseconds. The value never decreases. It
    /// is correct immediately after a pause, even before the measuring thread runs again.
    long pausedNanos() {
        Sample sample = last;
        return sample.pausedNanos() + delayNanos(sample, System.nanoTime());
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
