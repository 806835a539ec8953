package org.carrel.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

class LoopTest {
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofDays(1);

    private final AtomicInteger rounds = new AtomicInteger();

    @Test
    void a_closed_group_stops_its_loops_and_starts_no_more() {
        Loop early = Loop.every("early", Duration.ofHours(1), () -> {});
        Loop late = Loop.every("late", Duration.ofHours(1), () -> {});
        LoopGroup group = new LoopGroup();
        group.start(early);
        group.close();
        group.start(late);
        assertThat(List.of(early, late)).allMatch(Loop::isClosed);
    }

    @Test
    void a_paced_loop_works_for_a_tenth_of_the_time_but_pauses_for_at_most_ten_seconds() {
        assertThat(Loop.pauseAfter(Duration.ZERO)).hasMillis(100);
        assertThat(Loop.pauseAfter(Duration.ofMillis(300))).hasMillis(2700);
        assertThat(Loop.pauseAfter(Duration.ofMinutes(1))).hasSeconds(10);
    }

    @Test
    void every_kind_of_loop_reports_every_kind_of_failure_until_a_round_succeeds() throws Exception {
        AtomicReference<Throwable> fault = new AtomicReference<>();
        Loop.Task task = () -> {
            switch (fault.get()) {
                case IOException e -> throw e;
                case InterruptedException e -> throw e;
                case RuntimeException e -> throw e;
                case Error e -> throw e;
                case null, default -> Thread.sleep(SHORT);
            }
        };
        Loop.Backlog endless = () -> {
            task.run();
            return true;
        };
        try (var _ = LoopFailures.openScope();
                Loop _ = Loop.every("periodic", SHORT, task).start();
                Loop _ = Loop.continuous("continuous", task).onPlatformThread().start();
                Loop onDemand = Loop.onDemand("on demand", SHORT, endless)) {
            onDemand.request();
            LoopFailures failures = LoopFailures.current();
            for (Throwable next : List.of(
                    new IOException(), new InterruptedException(), new IllegalStateException(), new LinkageError())) {
                fault.set(next);
                Await.until(
                        "all loops report " + next,
                        () -> failures.list().stream()
                                        .filter(it -> it.cause() == next)
                                        .count()
                                == 3);
            }
            assertThat(failures.list()).allMatch(it -> it.duration().compareTo(SHORT) > 0);
            fault.set(null);
            Await.until("all loops recover", () -> failures.list().isEmpty());
        }
    }

    @Test
    void a_failure_belongs_to_the_node_whose_thread_created_the_loop() throws Exception {
        LoopFailures first;
        CompletableFuture<Loop> created = new CompletableFuture<>();
        try (var _ = LoopFailures.openScope()) {
            first = LoopFailures.current();
            try (var _ = LoopFailures.openScope()) {
                Threads.start("descendant", () -> created.complete(Loop.every("broken", LONG, List.of()::getFirst)));
            }
        }
        try (var _ = LoopFailures.openScope();
                Loop _ = created.get().start()) {
            Await.until("the first node has the failure", () -> first.list().size() == 1);
            assertThat(LoopFailures.current().list()).isEmpty();
        }
        assertThat(first.list()).as("after closing").isEmpty();
    }

    @Test
    void requests_during_a_round_cause_one_more_round_and_then_the_thread_ends() throws Exception {
        Semaphore permits = new Semaphore(0);
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        try (Loop loop = Loop.onDemand("test", LONG, () -> {
            thread.complete(Thread.currentThread());
            permits.acquire();
            rounds.incrementAndGet();
            return false;
        })) {
            loop.request();
            Await.until("the round starts", thread::isDone);
            loop.request();
            loop.request();
            permits.release(10);
            Await.until("the thread ends", () -> !thread.get().isAlive());
            assertThat(rounds).hasValue(2);
            loop.request();
            Await.until("a new thread runs", () -> rounds.get() == 3);
        }
    }

    @Test
    void a_request_shortens_the_interval() throws Exception {
        try (Loop loop = Loop.every("test", LONG, rounds::incrementAndGet).start()) {
            Await.until("the first round", () -> rounds.get() == 1);
            loop.request();
            Await.until("the second round", () -> rounds.get() == 2);
        }
    }

    @Test
    void a_failed_precondition_is_not_skipped() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        try (Loop loop = Loop.of("test", SHORT, () -> Trigger.END)) {
            loop.startAfter(Trigger.event(() -> {
                if (attempts.incrementAndGet() < 3) throw new IllegalStateException("not yet");
            }));
            Await.until("the round has run", loop::isClosed);
            assertThat(attempts).hasValue(3);
        }
    }

    @Test
    void closing_ends_a_round_that_swallows_the_interrupt_and_reports_nothing() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        try (var _ = LoopFailures.openScope()) {
            Loop loop = Loop.every("test", LONG, () -> {
                thread.complete(Thread.currentThread());
                try {
                    Thread.sleep(LONG);
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            });
            loop.start();
            Await.until("the round starts", thread::isDone);
            loop.close();
            assertThat(thread.get().isAlive()).isFalse();
            assertThat(LoopFailures.current().list()).isEmpty();
        }
    }

    @Test
    void finishing_does_not_interrupt_the_round() throws Exception {
        CountDownLatch finished = new CountDownLatch(1);
        AtomicBoolean isWritten = new AtomicBoolean();
        Loop loop = Loop.continuous("test", () -> {
            rounds.incrementAndGet();
            finished.await();
            isWritten.set(true);
        });
        loop.start();
        Await.until("the round starts", () -> rounds.get() == 1);
        loop.finish(SHORT);
        finished.countDown();
        Await.until("the round completes", isWritten::get);
    }
}
