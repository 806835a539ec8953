package org.carrel.launch.protocol;

import java.time.Duration;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;

/// Runs a timeout action when no activity has been recorded for a given time.
public final class InactivityWatchdog implements AutoCloseable {
    private final Loop loop;
    private volatile long lastActivityNanos = System.nanoTime();

    public InactivityWatchdog(Duration timeout, Runnable onTimeout) {
        loop = Loop.of("starter-timeout", timeout, () -> {
            Duration left = timeout.minusNanos(System.nanoTime() - lastActivityNanos);
            if (left.isPositive()) return Trigger.pause(left);
            onTimeout.run();
            return Trigger.END;
        });
        loop.start();
    }

    public void recordActivity() {
        lastActivityNanos = System.nanoTime();
    }

    @Override
    public void close() {
        loop.stop();
    }
}
