package org.carrel.support;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Polls a condition until it is true or a deadline has passed.
public final class Await {
    private static final long MIN_PAUSE_MILLIS = 10;
    private static final long MAX_PAUSE_MILLIS = 200;
    private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(20);
    private static final double MAX_STRETCH = 3;

    private Await() {}

    /// Waits for longer while the machine is overloaded. A test that checks a time limit must name its deadline.
    public static void until(String what, Callable<Boolean> condition) throws Exception {
        poll(what, () -> underLoad(DEFAULT_DEADLINE), condition);
    }

    public static void until(String what, Duration deadline, Callable<Boolean> condition) throws Exception {
        poll(what, () -> deadline, condition);
    }

    private static void poll(String what, Supplier<Duration> deadline, Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            Duration allowed = deadline.get();
            if (waited.compareTo(allowed) > 0) throw new AssertionError("not within " + allowed + ": " + what);
            LockSupport.parkNanos(pauseAfter(waited).toNanos());
        }
    }

    /// Stretches a deadline by the number of threads that share each core. Test classes run side by side, so the same
    /// work can take several times as long as on a quiet machine.
    public static Duration underLoad(Duration deadline) {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        double stretch = Math.clamp(system.getSystemLoadAverage() / system.getAvailableProcessors(), 1, MAX_STRETCH);
        return Duration.ofMillis(Math.round(deadline.toMillis() * stretch));
    }

    /// The pause before the next check grows with the time already waited. A check is often an HTTP request, and
    /// constant polling takes the CPU away from the program that the test is waiting for.
    public static Duration pauseAfter(Duration waited) {
        return Duration.ofMillis(Math.clamp(waited.toMillis() / 10, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
    }
}
