package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.Coalescing.TURN_NANOS;
import static org.carrel.gateway.Coalescing.WINDOW_NANOS;

import io.netty.channel.SelectStrategy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoalescingTest {
    private static final long BATCH_NANOS = TURN_NANOS / 4;

    private final List<Long> sleeps = new ArrayList<>();
    /// as `System.nanoTime` may be
    private long now = -1000 * WINDOW_NANOS;

    private final Coalescing coalescing = new Coalescing(() -> now, nanos -> {
        sleeps.add(nanos);
        now += nanos;
    });

    @Test
    void a_crowd_is_looked_after_once_in_a_turn() throws Exception {
        serve(64, BATCH_NANOS);
        assertThat(sleeps).isNotEmpty().containsOnly(TURN_NANOS - BATCH_NANOS);
    }

    @Test
    void a_few_never_wait_however_quickly_they_talk() throws Exception {
        serve(16, BATCH_NANOS / 10);
        assertThat(sleeps).isEmpty();
    }

    @Test
    void a_loop_that_has_work_for_a_whole_turn_goes_on_at_once() throws Exception {
        serve(64, TURN_NANOS);
        assertThat(sleeps).isEmpty();
    }

    @Test
    void who_comes_after_a_crowd_and_a_silence_does_not_wait() throws Exception {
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

    /// All of them in each batch, for five windows.
    private void serve(int clients, long batchNanos) throws Exception {
        long end = now + 5 * WINDOW_NANOS;
        while (now < end) {
            for (int client = 0; client < clients; client++) coalescing.served(client);
            now += batchNanos;
            assertThat(coalescing.calculateStrategy(() -> 0, false)).isEqualTo(SelectStrategy.SELECT);
        }
    }
}
