package org.carrel.base.file;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs file operations with a timeout, for storage that may hang, such as an unreachable file server.
///
/// A call that hangs in the kernel cannot be interrupted, and would block the carrier of a virtual thread. Each
/// operation therefore runs on its own platform thread.
///
/// Operations on the same path run one at a time. A waiting caller's timeout counts from the start of the running
/// operation, so calls on a hung path fail quickly. The path becomes usable again when the storage responds.
public final class FileTimeouts {
    /// An operation that takes longer than this is considered hung. An active, healthy disk is never this slow.
    public static final Duration HANG_THRESHOLD = Duration.ofSeconds(5);

    /// The maximum number of threads, and thus of hung paths. Further callers wait for a free thread.
    static final int MAX_THREADS = 256;

    /// If this many callers are waiting for a path that has been blocked for `SLOW`, further callers fail
    /// immediately. This limits the threads that one user's requests can occupy.
    static final int MAX_WAITERS = 16;

    private static final Duration SLOW = Duration.ofSeconds(1);

    private static final int STACK_BYTES = 256 * 1024;

    private final Map<Path, Call<?>> running = new ConcurrentHashMap<>();
    private final Semaphore permits = new Semaphore(MAX_THREADS);

    /// A file operation.
    public interface Work<T> {
        T run() throws IOException;
    }

    private record Call<T>(long startNanos, CompletableFuture<T> result, AtomicInteger waiting) {
        Call() {
            this(System.nanoTime(), new CompletableFuture<>(), new AtomicInteger());
        }

        long age() {
            return System.nanoTime() - startNanos;
        }

        T await(Path path, Duration timeout) throws IOException, InterruptedException, ExecutionException {
            try {
                if (waiting.getAndIncrement() >= MAX_WAITERS && age() > SLOW.toNanos())
                    throw new FileTimeoutException(path);
                return result.get(Math.max(0, timeout.toNanos() - age()), TimeUnit.NANOSECONDS);
            } catch (TimeoutException timedOut) {
                throw new FileTimeoutException(path);
            } finally {
                waiting.getAndDecrement();
            }
        }
    }

    /// Runs the operation and returns its result.
    /// @param path the key shared by all operations that would hang together
    /// @throws FileTimeoutException if the timeout expires; the operation may still complete later
    public <T> T run(Path path, Duration timeout, Work<T> work) throws IOException, InterruptedException {
        if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) throw new FileTimeoutException(path);
        Call<T> call;
        try {
            call = acquirePath(path, timeout);
        } catch (IOException | InterruptedException notStarted) {
            permits.release();
            throw notStarted;
        }
        Thread.ofPlatform()
                .daemon()
                .name("files " + path)
                .stackSize(STACK_BYTES)
                .start(() -> execute(path, call, work));
        try {
            return call.await(path, timeout);
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case IOException e -> throw e;
                case RuntimeException e -> throw e;
                case Error e -> throw e;
                case null, default -> throw new IllegalStateException(failed);
            }
        }
    }

    private <T> Call<T> acquirePath(Path path, Duration timeout) throws IOException, InterruptedException {
        while (true) {
            Call<T> call = new Call<>();
            Call<?> before = running.putIfAbsent(path, call);
            if (before == null) return call;
            try {
                before.await(path, timeout);
            } catch (ExecutionException earlierFailure) {
                // The caller that started the earlier operation receives its failure.
            }
        }
    }

    private <T> void execute(Path path, Call<T> call, Work<T> work) {
        try {
            T result = work.run();
            release(path, call);
            call.result().complete(result);
        } catch (Throwable e) {
            release(path, call);
            call.result().completeExceptionally(e);
        }
    }

    private void release(Path path, Call<?> call) {
        running.remove(path, call);
        permits.release();
    }

    /// Returns the paths whose current operation has been running for longer than `time`.
    public List<Path> hungPaths(Duration time) {
        return running.entrySet().stream()
                .filter(entry -> entry.getValue().age() > time.toNanos())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
