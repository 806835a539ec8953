package org.carrel.support;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/// Counts the bytes that the current thread allocates. Unlike a time, this count does not depend on the machine's load.
public final class Allocations {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Allocations() {}

    /// The code to measure.
    public interface Work<E extends Exception> {
        void run() throws E;
    }

    public static long soFar() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    /// Runs the work ten times and returns the lowest count, which leaves out class loading and the resizing of tables.
    public static <E extends Exception> long of(Work<E> work) throws E {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++) {
            long before = soFar();
            work.run();
            lowest = Math.min(lowest, soFar() - before);
        }
        return lowest;
    }
}
