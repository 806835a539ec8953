package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

class TicklessSchedulerTest {
    private static final Duration SOON = Duration.ofMillis(5);
    private static final Duration NEVER = Duration.ofDays(1);
    private static final ExecutionContext DIRECT = ExecutionContext.fromExecutor(Runnable::run);

    private final TicklessScheduler scheduler = new TicklessScheduler(
            ConfigFactory.empty(),
            NoLogging.getInstance(),
            Thread.ofPlatform().daemon().factory());
    private final List<String> runs = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        scheduler.close();
    }

    private Cancellable await(Duration delay) throws InterruptedException {
        CountDownLatch ran = new CountDownLatch(1);
        Cancellable timer = scheduler.scheduleOnce(delay, ran::countDown, DIRECT);
        assertThat(ran.await(10, TimeUnit.SECONDS)).isTrue();
        return timer;
    }

    @Test
    void the_thread_sleeps_until_a_timer_is_due() throws Exception {
        CompletableFuture<Long> sleeps = new CompletableFuture<>();
        Runnable count = () -> sleeps.complete(ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getWaitedCount());
        scheduler.scheduleOnce(Duration.ofMillis(500), count, DIRECT);
        assertThat(sleeps.get(10, TimeUnit.SECONDS)).isLessThan(4);
    }

    @Test
    void a_timeout_never_expires_early() throws Exception {
        long start = System.nanoTime();
        await(Duration.ofMillis(100));
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
    }

    @Test
    void a_task_that_has_run_cannot_be_canceled() throws Exception {
        assertThat(await(SOON).cancel()).isFalse();
    }

    @Test
    void a_task_repeats_until_it_is_canceled() throws Exception {
        Semaphore ticks = new Semaphore(0);
        Cancellable timer = scheduler.scheduleAtFixedRate(SOON, SOON, ticks::release, DIRECT);
        assertThat(ticks.tryAcquire(3, 10, TimeUnit.SECONDS)).isTrue();
        timer.cancel();
        await(SOON);
        ticks.drainPermits();
        await(SOON.multipliedBy(4));
        assertThat(ticks.availablePermits()).isZero();
    }

    @Test
    void closing_runs_only_the_pending_tasks_that_ask_for_it() {
        scheduler.scheduleOnce(NEVER, () -> runs.add("ordinary"), DIRECT);
        scheduler.scheduleOnce(NEVER, (Scheduler.TaskRunOnClose) () -> runs.add("pending"), DIRECT);
        scheduler
                .scheduleOnce(NEVER, (Scheduler.TaskRunOnClose) () -> runs.add("canceled"), DIRECT)
                .cancel();
        scheduler.close();
        assertThat(runs).containsExactly("pending");
    }

    /// Pekko's dispatchers rely on this exception to stop their threads.
    @Test
    void a_closed_scheduler_refuses_timers() {
        scheduler.close();
        assertThatIllegalStateException().isThrownBy(() -> scheduler.scheduleOnce(SOON, () -> {}, DIRECT));
    }
}
