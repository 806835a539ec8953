package org.carrel.gateway.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.io.CoalescingSelectStrategy.POLL_INTERVAL_NANOS;
import static org.carrel.gateway.io.CoalescingSelectStrategy.WINDOW_NANOS;

import io.netty.channel.SelectStrategy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoalescingSelectStrategyTest {
    private static final long BATCH_NANOS = POLL_INTERVAL_NANOS / 4;

    private final List<Long> sleeps = new ArrayList<>();
    /// The clock starts negative, because `System.nanoTime` can be negative.
    private long now = -1000 * WINDOW_NANOS;

    private final CoalescingSelectStrategy coalescing = new CoalescingSelectStrategy(() -> now, nanos -> {
        sleeps.add(nanos);
        now += nanos;
    });

    @Test
    void with_many_clients_the_loop_polls_once_per_turn() throws Exception {
        serve(64, BATCH_NANOS);
        assertThat(sleeps).isNotEmpty().containsOnly(POLL_INTERVAL_NANOS - BATCH_NANOS);
    }

    @Test
    void a_few_clients_are_never_delayed_however_active_they_are() throws Exception {
        serve(16, BATCH_NANOS / 10);
        assertThat(sleeps).isEmpty();
    }

    @Test
    void a_loop_that_is_busy_for_a_whole_turn_does_not_sleep() throws Exception {
        serve(64, POLL_INTERVAL_NANOS);
        assertThat(sleeps).isEmpty();
    }

    @Test
    void a_client_is_not_delayed_after_a_busy_period_followed_by_idle_time() throws Exception {
        serve(64, BATCH_NANOS);
        sleeps.clear();
        now += 2 * WINDOW_NANOS;
        serve(1, BATCH_NANOS);
        assertThat(sleeps).isEmpty();
    }

    @Test
    void tasks_do_not_wait() throws Exception {
        serve(64, BATCH_NANOS);
        sleeps.clear();
        assertThat(coalescing.calculateStrategy(() -> 7, true)).isEqualTo(7);
        assertThat(sleeps).isEmpty();
    }

    /// Serves all clients in every batch for five windows.
    private void serve(int clients, long batchNanos) throws Exception {
        long end = now + 5 * WINDOW_NANOS;
        while (now < end) {
            for (int client = 0; client < clients; client++) coalescing.recordServed(client);
            now += batchNanos;
            assertThat(coalescing.calculateStrategy(() -> 0, false)).isEqualTo(SelectStrategy.SELECT);
        }
    }
}
