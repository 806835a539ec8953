package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
    private static Duration estimate(long lateMillis, long sleepMillis) {
        return Duration.ofNanos(PauseDetector.estimatePauseNanos(lateMillis * 1_000_000, sleepMillis * 1_000_000));
    }

    @Test
    void a_slightly_late_wake_up_is_no_pause() {
        assertThat(estimate(40, 1_000)).isZero();
    }

    @Test
    void a_long_pause_includes_the_time_before_it_was_noticed() {
        assertThat(estimate(4_050, 1_000)).hasMillis(4_800);
    }

    @Test
    void time_still_passes_for_a_node_that_is_late_in_every_second() {
        assertThat(estimate(600, 400)).hasMillis(750);
        assertThat(estimate(900, 100)).hasMillis(850);
    }
}
