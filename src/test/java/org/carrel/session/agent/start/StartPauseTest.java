package org.carrel.session.agent.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StartPauseTest {
    @Test
    void the_probe_interval_is_small_relative_to_the_elapsed_time() {
        for (long millis : new long[] {500, 1_000, 3_000, 10_000}) {
            Duration waited = Duration.ofMillis(millis);
            assertThat(ReadinessWait.pause(waited).multipliedBy(50)).isLessThan(waited);
        }
    }

    @Test
    void the_probe_interval_has_a_minimum_and_a_maximum() {
        assertThat(ReadinessWait.pause(Duration.ZERO)).isEqualTo(ReadinessWait.MIN_PAUSE);
        assertThat(ReadinessWait.pause(Duration.ofMinutes(10))).isEqualTo(ReadinessWait.MAX_PAUSE);
    }
}
