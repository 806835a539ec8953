package org.carrel.session.agent.monitor;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.carrel.base.LoopGuard;

/// Runs page-outs one at a time, and leaves the disk to sessions that have just woken.
///
/// On a full node, each session that wakes puts another one to sleep. Those writes would slow down the reads that a
/// user is waiting for. A delay is safe, because the kernel swaps by itself at the cap on all sessions.
final class Pager implements Executor, AutoCloseable {
    private static final Duration PAUSE_AFTER_WAKE = Duration.ofSeconds(2);
    /// Queued starts wait for page-outs, so a steady stream of wakes may pause them only for a part of each period.
    private static final Duration MAX_PAUSE = Duration.ofSeconds(15);
    private static final Duration PERIOD = Duration.ofMinutes(1);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofVirtual().name("agent pager").factory());
    private final LoopGuard guard = new LoopGuard("agent pager");
    private final LongSupplier nanoTime;
    private long periodStartNanos;
    private long lastWakeNanos;

    Pager(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        periodStartNanos = nanoTime.getAsLong() - PERIOD.toNanos();
    }

    synchronized void recordWake() {
        lastWakeNanos = nanoTime.getAsLong();
        if (lastWakeNanos - periodStartNanos >= PERIOD.toNanos()) periodStartNanos = lastWakeNanos;
    }

    synchronized boolean isPaused() {
        long now = nanoTime.getAsLong();
        return now - periodStartNanos < MAX_PAUSE.toNanos() && now - lastWakeNanos < PAUSE_AFTER_WAKE.toNanos();
    }

    @Override
    public void execute(Runnable pageOut) {
        thread.execute(() -> {
            try {
                awaitEndOfPause();
                guard.run(pageOut);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void awaitEndOfPause() throws InterruptedException {
        while (isPaused()) Thread.sleep(CHECK_INTERVAL);
    }

    @Override
    public void close() {
        guard.close();
        thread.shutdownNow();
    }
}
