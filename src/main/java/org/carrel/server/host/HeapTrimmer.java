package org.carrel.server.host;

import java.time.Duration;
import org.carrel.base.Cadence;
import org.carrel.base.Threads;

/// Runs occasional full garbage collections to return unused heap memory to the machine, where sessions can use it.
///
/// Each reload of a large users file or of many apps leaves several megabytes in the old generation. The JVM does not
/// collect that generation until the heap reaches its limit.
///
/// This class runs a collection when heap usage has both doubled and grown by at least `MIN_GROWTH_BYTES`. It also runs
/// one at least once an hour. With 30 MB in use, the pause is 0.15 s on two busy cores.
public final class HeapTrimmer implements AutoCloseable {
    static final long MIN_GROWTH_BYTES = 48L << 20;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final int CHECKS_PER_HOUR = 360;

    private final Thread watcher = Threads.unstarted("spare-memory", this::watch);
    private long usedAfterLastGc;
    private int checksSinceGc;

    public static HeapTrimmer start() {
        HeapTrimmer trimmer = new HeapTrimmer();
        trimmer.watcher.start();
        return trimmer;
    }

    /// Runs a full collection if one is due. This method is not thread-safe.
    void collectIfDue() {
        checksSinceGc++;
        if (used() - usedAfterLastGc < Math.max(usedAfterLastGc, MIN_GROWTH_BYTES) && checksSinceGc < CHECKS_PER_HOUR)
            return;
        System.gc();
        usedAfterLastGc = used();
        checksSinceGc = 0;
    }

    private static long used() {
        Runtime heap = Runtime.getRuntime();
        return heap.totalMemory() - heap.freeMemory();
    }

    private void watch() throws InterruptedException {
        Cadence cadence = new Cadence();
        while (true) {
            cadence.sleep(CHECK_INTERVAL);
            collectIfDue();
        }
    }

    @Override
    public void close() {
        watcher.interrupt();
    }
}
