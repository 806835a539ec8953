package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class TransferQueueTest {
    @Test
    void transfers_that_take_long_do_not_keep_a_short_one_waiting() throws Exception {
        CountDownLatch isDone = new CountDownLatch(1);
        try (TransferQueue queue = new TransferQueue(Duration.ofMillis(20))) {
            fill(queue);
            queue.add(new UserId("small"), isDone::countDown);
            assertThat(isDone.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void only_two_short_transfers_run_at_a_time() throws Exception {
        CountDownLatch isDone = new CountDownLatch(1);
        try (TransferQueue queue = new TransferQueue(Duration.ofHours(1))) {
            fill(queue);
            queue.add(new UserId("third"), isDone::countDown);
            assertThat(isDone.await(200, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    /// Starts as many endless transfers as may run at a time.
    private static void fill(TransferQueue queue) throws InterruptedException {
        CountDownLatch running = new CountDownLatch(TransferQueue.MAX_SHORT);
        for (int i = 0; i < TransferQueue.MAX_SHORT; i++)
            queue.add(new UserId("large" + i), () -> {
                running.countDown();
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException closing) {
                    Thread.currentThread().interrupt();
                }
            });
        running.await();
    }
}
