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

/// Work with files that may lie on a disk that hangs, such as a lost file server's. Nothing can break off a call that
/// hangs in the kernel, and one on a virtual thread would keep a carrier from everybody else. So each path has a
/// platform thread of its own, one at a time, and who waits for it does so for a limited time.
///
/// That time counts from when the path began to hang: nobody waits for what has kept another waiting for as long. The
/// thread ends, and the path is usable again, when the disk answers.
public final class FileTimeouts {
    /// No disk that is awake keeps anybody waiting for so long.
    public static final Duration HANGS = Duration.ofSeconds(5);

    /// threads at once, and so paths that hang; beyond, others wait for one of these
    static final int MOST = 256;

    /// Who asks after so many others wait for a path that has kept them for `SLOW` is told at once: the threads of one
    /// user's requests are bounded by it.
    static final int WAITING_MOST = 16;

    private static final Duration SLOW = Duration.ofSeconds(1);

    private static final int STACK_BYTES = 256 * 1024;

    private final Map<Path, Call<?>> running = new ConcurrentHashMap<>();
    private final Semaphore room = new Semaphore(MOST);

    /// What is done with files.
    public interface Work<T> {
        T run() throws IOException;
    }

    private record Call<T>(long began, CompletableFuture<T> result, AtomicInteger waiting) {
        Call() {
            this(System.nanoTime(), new CompletableFuture<>(), new AtomicInteger());
        }

        long age() {
            return System.nanoTime() - began;
        }

        T await(Path path, Duration timeout) throws IOException, InterruptedException, ExecutionException {
            try {
                if (waiting.getAndIncrement() >= WAITING_MOST && age() > SLOW.toNanos())
                    throw new FileTimeoutException(path);
                return result.get(Math.max(0, timeout.toNanos() - age()), TimeUnit.NANOSECONDS);
            } catch (TimeoutException hangs) {
                throw new FileTimeoutException(path);
            } finally {
                waiting.getAndDecrement();
            }
        }
    }

    /// @param path the same for all that would hang together
    /// @throws FileTimeoutException when it takes longer; the work may still be done, whenever the disk answers
    public <T> T run(Path path, Duration timeout, Work<T> work) throws IOException, InterruptedException {
        if (!room.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) throw new FileTimeoutException(path);
        Call<T> mine;
        try {
            mine = takeTurn(path, timeout);
        } catch (IOException | InterruptedException notBegun) {
            room.release();
            throw notBegun;
        }
        Thread.ofPlatform()
                .daemon()
                .name("files " + path)
                .stackSize(STACK_BYTES)
                .start(() -> finish(path, mine, work));
        try {
            return mine.await(path, timeout);
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case IOException e -> throw e;
                case RuntimeException e -> throw e;
                case Error e -> throw e;
                case null, default -> throw new IllegalStateException(failed);
            }
        }
    }

    private <T> Call<T> takeTurn(Path path, Duration timeout) throws IOException, InterruptedException {
        while (true) {
            Call<T> mine = new Call<>();
            Call<?> before = running.putIfAbsent(path, mine);
            if (before == null) return mine;
            try {
                before.await(path, timeout);
            } catch (ExecutionException theirs) {
                // whoever began it is told
            }
        }
    }

    private <T> void finish(Path path, Call<T> call, Work<T> work) {
        try {
            T result = work.run();
            free(path, call);
            call.result().complete(result);
        } catch (Throwable e) {
            free(path, call);
            call.result().completeExceptionally(e);
        }
    }

    private void free(Path path, Call<?> call) {
        running.remove(path, call);
        room.release();
    }

    /// Paths that have been awaited for longer than this.
    public List<Path> hung(Duration time) {
        return running.entrySet().stream()
                .filter(entry -> entry.getValue().age() > time.toNanos())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
