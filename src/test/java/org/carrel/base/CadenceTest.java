package org.carrel.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CadenceTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final AtomicLong nanos = new AtomicLong();
    private final Cadence cadence = new Cadence(nanos::get);

    @Test
    void the_first_pause_lasts_the_full_interval() {
        assertThat(pauseAt(300, SECOND)).isEqualTo(SECOND);
    }

    @Test
    void later_pauses_end_at_a_multiple_of_the_interval() {
        cadence.pause(SECOND);
        assertThat(pauseAt(4_300, SECOND)).hasMillis(700);
        assertThat(pauseAt(1_200, Duration.ofSeconds(5))).hasMillis(3_800);
    }

    @Test
    void a_pause_is_positive_and_within_the_interval_even_with_a_negative_clock() {
        cadence.pause(SECOND);
        assertThat(pauseAt(2_000, SECOND)).isEqualTo(SECOND);
        assertThat(pauseAt(-300, SECOND)).hasMillis(300);
    }

    private Duration pauseAt(long millis, Duration every) {
        nanos.set(Duration.ofMillis(millis).toNanos());
        return cadence.pause(every);
    }
}
