package org.carrel.auth.file;

import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator.BlockPool;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator.FixedBlockPool;
import org.jspecify.annotations.Nullable;

/// Computes all password hashes of this process on a few platform threads (ADR 154). A hash never yields, so on a
/// virtual thread it would occupy a carrier thread that pages and placement need.
final class HashingThreads {
    /// Limits memory use, because a hash typically takes 19 MiB and can take up to 256 MiB.
    private static final int MAX_THREADS = 4;
    /// The pool keeps 20 MiB for each thread, in blocks of 1 KiB. That is enough for a hash with Carrel's cost.
    private static final int MAX_BLOCKS_PER_THREAD = 20 * 1024;

    private static final int IDLE_SECONDS = 10;
    private static final int THREADS = countFor(Runtime.getRuntime().availableProcessors());
    private static final Executor EXECUTOR = newExecutor();

    /// The reference is weak, so that a full collection returns the memory to the machine once the sign-ins end.
    private static @Nullable WeakReference<BlockPool> memory;

    private HashingThreads() {}

    /// Leaves one core for other work, if there are several.
    static int countFor(int cores) {
        return Math.clamp(cores - 1, 1, MAX_THREADS);
    }

    /// Waits for the result. An interrupt does not end the wait, but the thread keeps its interrupt status.
    static <T> T compute(Supplier<T> hash) {
        return CompletableFuture.supplyAsync(hash, EXECUTOR).join();
    }

    /// Returns the memory that Argon2 reuses. The pool is thread-safe, and erases each block that it takes back.
    static synchronized BlockPool memory() {
        BlockPool pool = memory == null ? null : memory.get();
        if (pool == null) {
            pool = new FixedBlockPool(THREADS * MAX_BLOCKS_PER_THREAD);
            memory = new WeakReference<>(pool);
        }
        return pool;
    }

    /// Each caller waits for its own task, so the gateway's limit on page requests also limits this queue.
    private static Executor newExecutor() {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("password-hash-", 1).factory());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }
}
