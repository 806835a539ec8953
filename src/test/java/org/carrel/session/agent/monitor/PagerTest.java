package org.carrel.session.agent.monitor;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PagerTest {
    private final AtomicLong seconds = new AtomicLong();

    @Test
    void a_page_out_waits_for_two_seconds_after_a_wake() throws Exception {
        // Each reading advances the clock by a second.
        try (Pager pager = new Pager(() -> SECONDS.toNanos(seconds.incrementAndGet()))) {
            pager.recordWake();
            long wokeAt = seconds.get();
            assertThat(CompletableFuture.supplyAsync(seconds::get, pager).get(60, SECONDS))
                    .isEqualTo(wokeAt + 2);
        }
    }

    @Test
    void steady_wakes_pause_page_outs_for_only_a_quarter_of_each_minute() {
        try (Pager pager = new Pager(() -> SECONDS.toNanos(seconds.get()))) {
            assertThat(pager.isPaused()).isFalse();
            for (; seconds.get() < 180; seconds.incrementAndGet()) {
                pager.recordWake();
                assertThat(pager.isPaused()).isEqualTo(seconds.get() % 60 < 15);
            }
        }
    }
}
