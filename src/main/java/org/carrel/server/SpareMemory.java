package org.carrel.server;

import java.time.Duration;
import org.carrel.base.Cadence;

/// Gives back to the machine what the heap holds of garbage: sessions are to have it. The collector clears only the
/// young part until the heap is at its bound, while each change of a large users file, or of many apps, leaves some
/// megabytes in the old one. Here all is collected once its use has doubled, by `WORTH` at least, and each hour for
/// what a busy time left. With 30 MB in use the program stands still for 0.15 s on two busy cores.
final class SpareMemory implements AutoCloseable {
    static final long WORTH = 48L << 20;
    private static final Duration LOOK_EVERY = Duration.ofSeconds(10);
    private static final int LOOKS_AN_HOUR = 360;

    private final Thread watcher = Thread.ofVirtual().name("spare-memory").unstarted(this::watch);
    private long kept;
    private int looks;

    static SpareMemory begin() {
        SpareMemory begun = new SpareMemory();
        begun.watcher.start();
        return begun;
    }

    /// One thread.
    void look() {
        looks++;
        if (used() - kept < Math.max(kept, WORTH) && looks < LOOKS_AN_HOUR) return;
        System.gc();
        kept = used();
        looks = 0;
    }

    private static long used() {
        Runtime heap = Runtime.getRuntime();
        return heap.totalMemory() - heap.freeMemory();
    }

    private void watch() {
        Cadence cadence = new Cadence();
        try {
            while (true) {
                cadence.sleep(LOOK_EVERY);
                look();
            }
        } catch (InterruptedException _) {
            // closed
        }
    }

    @Override
    public void close() {
        watcher.interrupt();
    }
}
