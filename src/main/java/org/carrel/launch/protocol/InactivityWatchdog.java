package org.carrel.launch.protocol;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Runs a timeout action when no activity has been recorded for a given time.
public final class InactivityWatchdog implements AutoCloseable {
    private final Duration timeout;
    private final Runnable onTimeout;
    private final Future<?> task;
    private volatile long lastActivityNanos = System.nanoTime();

    public InactivityWatchdog(ScheduledExecutorService scheduler, Duration timeout, Runnable onTimeout) {
        this.timeout = timeout;
        this.onTimeout = onTimeout;
        long intervalMillis = Math.max(1, timeout.toMillis() / 10);
        task = scheduler.scheduleWithFixedDelay(this::check, intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
    }

    public void recordActivity() {
        lastActivityNanos = System.nanoTime();
    }

    private void check() {
        if (System.nanoTime() - lastActivityNanos > timeout.toNanos()) onTimeout.run();
    }

    @Override
    public void close() {
        task.cancel(false);
    }
}
