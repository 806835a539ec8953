package org.carrel.base;

import java.time.Duration;

/// Runs background work that is stopped by interrupting its thread.
public final class Threads {
    private Threads() {}

    /// Blocking work, for which an interrupt is a normal way to end.
    @FunctionalInterface
    public interface Work {
        void run() throws InterruptedException;
    }

    /// Starts the work on a virtual thread.
    public static Thread start(String name, Work work) {
        return Thread.ofVirtual().name(name).start(untilInterrupted(work));
    }

    /// Creates a virtual thread that the caller starts later.
    public static Thread unstarted(String name, Work work) {
        return Thread.ofVirtual().name(name).unstarted(untilInterrupted(work));
    }

    /// Starts the work on a platform thread that does not keep the process alive.
    public static Thread startDaemon(String name, Work work) {
        return Thread.ofPlatform().daemon().name(name).start(untilInterrupted(work));
    }

    /// Adapts the work for an executor or a thread builder.
    public static Runnable untilInterrupted(Work work) {
        return () -> runUntilInterrupted(work);
    }

    /// Runs the work on the calling thread. An interrupt ends the work and leaves the thread's interrupt status set.
    public static void runUntilInterrupted(Work work) {
        try {
            work.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits until the thread ends, the timeout passes or the caller is interrupted.
    public static void join(Thread thread, Duration timeout) {
        runUntilInterrupted(() -> thread.join(timeout));
    }
}
