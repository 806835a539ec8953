package org.carrel.server.host;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns unused memory to the machine, where sessions can use it (ADR 79).
///
/// Startup, and each reload of a large users file or of many apps, leave several megabytes in the old generation. The
/// JVM does not collect that generation until the heap reaches its limit.
///
/// This class runs a full collection after startup, once an hour, to resize the [YoungGeneration], and when heap usage
/// has both doubled and grown by at least `MIN_GROWTH_BYTES`. With 30 MB in use, the pause is 0.15 s on two busy cores.
public final class HeapTrimmer implements AutoCloseable {
    static final long MIN_GROWTH_BYTES = 48L << 20;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final int CHECKS_PER_MINUTE = 6;
    private static final int CHECKS_PER_HOUR = 360;
    private static final Logger log = LoggerFactory.getLogger(HeapTrimmer.class);

    private final Loop loop = Loop.every("heap-trimmer", CHECK_INTERVAL, this::check);
    private Optional<YoungGeneration> young = Optional.empty();
    private long checks;
    private long usedAfterLastGc;

    public static HeapTrimmer start() {
        HeapTrimmer trimmer = new HeapTrimmer();
        // The collections during startup say nothing about the load.
        trimmer.loop.startAfter(Trigger.after(CHECK_INTERVAL));
        return trimmer;
    }

    private void check() {
        if (young.isEmpty()) {
            young = Optional.of(new YoungGeneration());
            return;
        }
        boolean isHourly = checks % CHECKS_PER_HOUR == 0;
        if (young.get().adapt() || isHourly) collect();
        else collectIfGrown();
        if (checks++ % CHECKS_PER_MINUTE == 0) trimNativeHeap();
    }

    /// This method is not thread-safe.
    void collectIfGrown() {
        if (used() - usedAfterLastGc >= Math.max(usedAfterLastGc, MIN_GROWTH_BYTES)) collect();
    }

    private void collect() {
        System.gc();
        usedAfterLastGc = used();
    }

    /// Releases memory that was freed but that `malloc` still holds. The JIT compilers leave several megabytes.
    private static void trimNativeHeap() {
        try {
            CLibrary.call("malloc_trim", 0);
        } catch (IOException notGlibc) {
            log.debug("could not trim native memory cause=\"{}\"", notGlibc.toString());
        }
    }

    private static long used() {
        Runtime heap = Runtime.getRuntime();
        return heap.totalMemory() - heap.freeMemory();
    }

    @Override
    public void close() {
        loop.stop();
    }
}
