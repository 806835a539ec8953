package org.carrel.support;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/// Polls a condition until it is true or a deadline has passed.
public final class Await {
    private static final long MIN_PAUSE_MILLIS = 10;
    private static final long MAX_PAUSE_MILLIS = 200;

    private Await() {}

    public static void until(String what, Callable<Boolean> condition) throws Exception {
        until(what, Duration.ofSeconds(20), condition);
    }

    public static void until(String what, Duration deadline, Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(deadline) > 0) throw new AssertionError("not within " + deadline + ": " + what);
            LockSupport.parkNanos(pauseAfter(waited).toNanos());
        }
    }

    /// The pause before the next check grows with the time already waited. A check is often an HTTP request, and
    /// constant polling takes the CPU away from the program that the test is waiting for.
    public static Duration pauseAfter(Duration waited) {
        return Duration.ofMillis(Math.clamp(waited.toMillis() / 10, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
    }
}
