package org.carrel.base;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Computes a result on a separate thread before it is needed, so that startup steps can overlap. The thread is a
/// daemon thread and does not keep the process alive.
public final class BackgroundTask<T> {
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(10);

    private final FutureTask<T> work;
    private final Thread thread;

    private BackgroundTask(FutureTask<T> work, Thread thread) {
        this.work = work;
        this.thread = thread;
    }

    public static <T> BackgroundTask<T> start(String name, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        return new BackgroundTask<>(
                task, Thread.ofPlatform().daemon().name(name).start(task));
    }

    /// Returns whether the task has ended within the timeout.
    public boolean awaitEnd(Duration timeout) throws InterruptedException {
        return thread.join(timeout);
    }

    /// Interrupts the task if it is still running, and gives it some seconds to clean up.
    public void cancel() {
        if (work.cancel(true)) Threads.join(thread, CANCEL_TIMEOUT);
    }

    /// Waits for the result, and rethrows the exception if the task failed.
    public T result() throws IOException, InterruptedException {
        try {
            return work.get();
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case IOException broken -> throw broken;
                case RuntimeException bug -> throw bug;
                case null, default -> throw new IllegalStateException(failed.getCause());
            }
        }
    }
}
