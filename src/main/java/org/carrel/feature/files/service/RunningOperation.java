package org.carrel.feature.files.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.BytePipe;
import org.carrel.base.Threads;
import org.carrel.domain.user.Owner;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.launch.storage.FileWorkers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The buffers and threads of one operation on the node that stores the files.
final class RunningOperation {
    private static final Logger log = LoggerFactory.getLogger(RunningOperation.class);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(3);

    interface Task {
        /// @return a message for each file that could not be read
        List<String> run(InputStream from, OutputStream to) throws IOException, InterruptedException;
    }

    private final BytePipe input = new BytePipe(NodeFiles.MAX_PIECE_BYTES);
    private final BytePipe output = new BytePipe(NodeFiles.MAX_PIECE_BYTES);
    private final CountDownLatch canceled = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicLong receivedBytes = new AtomicLong();
    private final DiskWrites.Write disk;
    private volatile boolean isRefused;
    private volatile long lastCallNanos = System.nanoTime();
    private volatile NodeFiles.Output end = failure("the file operation was interrupted; try again");

    RunningOperation(DiskWrites.Write disk) {
        this.disk = disk;
    }

    /// @param release runs when the task has ended, and the caller has either finished or disappeared
    void start(Owner user, Task task, Runnable release) {
        // Without root, the task reads from a process, which would block the carrier of a virtual thread.
        Thread runner = Threads.startDaemon("files-task", () -> run(user, task));
        Threads.start("files-expiry", () -> {
            try {
                awaitCancelOrTimeout();
                runner.join();
            } finally {
                release.run();
                released.countDown();
            }
        });
    }

    private void awaitCancelOrTimeout() throws InterruptedException {
        while (!canceled.await(POLL_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            if (System.nanoTime() - lastCallNanos > FileWorkers.IDLE_TIMEOUT.toNanos()) cancel();
    }

    private void run(Owner user, Task task) throws InterruptedException {
        try {
            end = new NodeFiles.Output(new byte[0], true, null, task.run(input.input(), output.output()));
        } catch (IOException failed) {
            if (canceled.getCount() > 0 && !(failed instanceof HomeGuard.Moving))
                log.warn("could not access a user's files user={} cause={}", user, failed.toString());
            end = failure(String.valueOf(failed.getMessage()));
        } finally {
            disk.end();
            input.close();
            output.close();
        }
    }

    private static NodeFiles.Output failure(String message) {
        return new NodeFiles.Output(new byte[0], true, message, List.of());
    }

    long receivedBytes() {
        return receivedBytes.get();
    }

    /// @param bytes whole frames. The request comes alone, and only an operation with content sends more
    boolean write(byte[] bytes) {
        boolean isContent = receivedBytes.getAndAdd(bytes.length) > 0;
        lastCallNanos = System.nanoTime();
        if (isContent && !isRefused) isRefused = !disk.admit(bytes.length);
        try {
            if (isRefused) Frame.of(Frame.FAILURE, Reason.DISK_FULL).writeTo(input.output());
            else input.write(bytes, 0, bytes.length);
            return !isRefused;
        } catch (IOException ended) {
            return false;
        }
    }

    NodeFiles.Output read() throws IOException {
        lastCallNanos = System.nanoTime();
        return output.read(NodeFiles.MAX_PIECE_BYTES, POLL_TIMEOUT)
                .map(bytes -> new NodeFiles.Output(bytes, false, null, List.of()))
                .orElseGet(() -> end);
    }

    void cancel() {
        canceled.countDown();
        input.close();
        output.close();
    }

    /// Waits briefly after canceling, so that the caller's next step does not find the home still in use.
    void finish() throws InterruptedException {
        cancel();
        released.await(POLL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
