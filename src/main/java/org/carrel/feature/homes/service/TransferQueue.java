package org.carrel.feature.homes.service;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.user.Owner;

/// Runs transfers of home directories in order, at most one for each user.
///
/// The limit of `MAX_SHORT` concurrent transfers leaves most disk and network capacity to sessions. After `shortTime`,
/// a transfer counts toward `MAX_LONG` instead, so that large directories do not delay small ones.
final class TransferQueue implements AutoCloseable {
    static final int MAX_SHORT = 2;
    /// The maximum number of long-running outgoing transfers. It stays below the receiving node's limit on incoming
    /// transfers.
    private static final int MAX_LONG = 4;

    private final Duration shortTime;
    private final Semaphore shortPermits;
    private final Semaphore longPermits;
    private final Set<Owner> underWay = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("replica-send").factory());

    TransferQueue(Duration shortTime) {
        this(MAX_SHORT, MAX_LONG, shortTime);
    }

    TransferQueue(int maxShort, int maxLong, Duration shortTime) {
        this.shortPermits = new Semaphore(maxShort, true);
        this.longPermits = new Semaphore(maxLong, true);
        this.shortTime = shortTime;
    }

    /// Does nothing if a transfer for this user is waiting or running.
    void add(Owner user, Runnable transfer) {
        if (underWay.add(user)) threads.execute(() -> run(user, transfer));
    }

    boolean isUnderWay(Owner user) {
        return underWay.contains(user);
    }

    int size() {
        return underWay.size();
    }

    boolean isIdle() {
        return underWay.isEmpty();
    }

    private void run(Owner user, Runnable transfer) {
        try {
            shortPermits.acquire();
            Semaphore permit = shortPermits;
            try {
                CountDownLatch done = new CountDownLatch(1);
                threads.execute(() -> {
                    try {
                        transfer.run();
                    } finally {
                        done.countDown();
                    }
                });
                while (!done.await(shortTime.toMillis(), TimeUnit.MILLISECONDS))
                    if (permit == shortPermits && longPermits.tryAcquire()) {
                        shortPermits.release();
                        permit = longPermits;
                    }
            } finally {
                permit.release();
            }
        } catch (InterruptedException | RejectedExecutionException closing) {
            Thread.currentThread().interrupt();
        } finally {
            underWay.remove(user);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
