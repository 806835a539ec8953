package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Limits the total time spent waiting for one student's home. A disk may hang, and a student can pause the process
/// that accesses their files. Neither may hold up the class.
final class TimeBudget {
    private long remainingNanos;

    TimeBudget(Duration total) {
        remainingNanos = total.toNanos();
    }

    /// Runs the step on another thread, which is interrupted when the time is used up.
    <T> T run(Callable<T> step) throws IOException {
        FutureTask<T> task = new FutureTask<>(step);
        if (remainingNanos > 0) Thread.startVirtualThread(task);
        try {
            return await(task);
        } finally {
            task.cancel(true);
        }
    }

    /// Waits for a task that continues when the time is used up.
    <T> T await(Future<T> task) throws IOException {
        long start = System.nanoTime();
        try {
            return task.get(remainingNanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw new IOException("the home directory responded too slowly", late);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Carrel is stopping");
        } finally {
            remainingNanos -= System.nanoTime() - start;
        }
    }
}
