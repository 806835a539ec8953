package org.carrel.peer.membership;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Cadence;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;

/// Measures how long this process has been paused, for example by a stop signal, CPU starvation or garbage collection.
/// A thread wakes at every full second and adds up how late it is. Heartbeats that are missed during a local pause
/// must not count as failures of other nodes.
final class PauseDetector implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /// The wake-up delay that is normal even on an idle machine and does not count as a pause.
    private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /// The part of each sleep that never counts as a pause, so that a node that is always late still detects failures.
    private static final long MIN_RUNNING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// Holds the next wake-up time and the total pause time together, so that they are read atomically.
    private record Sample(long dueAt, long sleepNanos, long pausedNanos) {
        long pausedNanosAt(long now) {
            return pausedNanos + estimatePauseNanos(now - dueAt, sleepNanos);
        }
    }

    private final Loop loop = Loop.of("cluster-pulse", INTERVAL, this::measure).onPlatformThread();
    private volatile Sample last = new Sample(System.nanoTime(), 0, 0);

    PauseDetector() {
        loop.start();
    }

    private Trigger measure() {
        long sleepNanos = Cadence.untilNext(INTERVAL, Duration.ZERO).toNanos();
        long now = System.nanoTime();
        last = new Sample(now + sleepNanos, sleepNanos, last.pausedNanosAt(now));
        return Trigger.pause(Duration.ofNanos(sleepNanos));
    }

    /// Estimates the pause that caused a late wake-up. A pause starts unnoticed, up to one interval before the
    /// wake-up is due. The unnoticed part is assumed to be as long as the noticed part, but it must fit into the
    /// preceding sleep.
    static long estimatePauseNanos(long lateNanos, long sleepNanos) {
        long noticed = Math.max(0, lateNanos - TOLERANCE_NANOS);
        return noticed + Math.clamp(sleepNanos - MIN_RUNNING_NANOS, 0, noticed);
    }

    /// Returns the total pause time since this detector was created, in nanoseconds. The value never decreases. It
    /// is correct immediately after a pause, even before the measuring thread runs again.
    long pausedNanos() {
        return last.pausedNanosAt(System.nanoTime());
    }

    @Override
    public void close() {
        loop.stop();
    }
}
