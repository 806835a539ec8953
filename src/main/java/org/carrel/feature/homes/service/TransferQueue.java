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

/// Runs this node's outgoing transfers in order, at most one for each user.
///
/// Only `MAX_SHORT` transfers run at a time, so that sessions keep most of the disk and the network. A transfer that
/// takes longer than `shortTime` gives up its turn and continues beside the others, so large homes cannot keep the
/// small ones waiting.
final class TransferQueue implements AutoCloseable {
    static final int MAX_SHORT = 2;
    /// Below the number of transfers that a node accepts.
    private static final int MAX_LONG = 4;

    private final Duration shortTime;
    private final Semaphore shortTurns = new Semaphore(MAX_SHORT, true);
    private final Semaphore longTurns = new Semaphore(MAX_LONG, true);
    private final Set<Owner> underWay = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("replica-send").factory());

    TransferQueue(Duration shortTime) {
        this.shortTime = shortTime;
    }

    /// Does nothing if a transfer for this user is waiting or running.
    void add(Owner user, Runnable transfer) {
        if (underWay.add(user)) threads.execute(() -> run(user, transfer));
    }

    boolean isUnderWay(Owner user) {
        return underWay.contains(user);
    }

    boolean isIdle() {
        return underWay.isEmpty();
    }

    private void run(Owner user, Runnable transfer) {
        try {
            shortTurns.acquire();
            Semaphore turn = shortTurns;
            try {
                CountDownLatch done = new CountDownLatch(1);
                threads.submit(() -> {
                    try {
                        transfer.run();
                    } finally {
                        done.countDown();
                    }
                });
                while (!done.await(shortTime.toMillis(), TimeUnit.MILLISECONDS))
                    if (turn == shortTurns && longTurns.tryAcquire()) {
                        shortTurns.release();
                        turn = longTurns;
                    }
            } finally {
                turn.release();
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
