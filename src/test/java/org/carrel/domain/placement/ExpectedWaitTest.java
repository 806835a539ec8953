package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpectedWaitTest {
    private static final Instant NOW = Instant.parse("2026-12-01T12:00:00Z");

    private static List<Instant> every(Duration gap, int times) {
        List<Instant> ends = new ArrayList<>();
        for (int i = 1; i <= times; i++) ends.add(NOW.minus(gap.multipliedBy(i)));
        return ends;
    }

    @Test
    void gives_no_estimate_without_enough_recent_session_ends() {
        assertThat(ExpectedWait.of(1, every(Duration.ofMinutes(5), 3), NOW)).isEmpty();
        assertThat(ExpectedWait.of(1, every(Duration.ofHours(2), 10), NOW)).isEmpty();
        assertThat(ExpectedWait.of(1, List.of(), NOW)).isEmpty();
        // There is also no estimate if the wait would last until the next day.
        assertThat(ExpectedWait.of(500, every(Duration.ofMinutes(5), 10), NOW)).isEmpty();
    }

    @Test
    void a_later_position_has_a_longer_but_relatively_more_precise_estimate() {
        ExpectedWait next =
                ExpectedWait.of(1, every(Duration.ofMinutes(6), 12), NOW).orElseThrow();
        ExpectedWait tenth =
                ExpectedWait.of(10, every(Duration.ofMinutes(6), 12), NOW).orElseThrow();
        assertThat(next.likely()).isBetween(Duration.ofMinutes(3), Duration.ofMinutes(7));
        assertThat(tenth.likely()).isBetween(Duration.ofMinutes(55), Duration.ofMinutes(70));
        assertThat(next.late().dividedBy(next.soon()))
                .isGreaterThan(tenth.late().dividedBy(tenth.soon()));
        assertThat(next.describe()).isEqualTo("probably about 5 min, and unlikely to be more than 17 min");
    }

    @Test
    void the_estimate_grows_with_the_time_since_the_last_session_ended() {
        List<Instant> before = every(Duration.ofMinutes(6), 12);
        Duration soon = ExpectedWait.of(1, before, NOW).orElseThrow().likely();
        Duration later = ExpectedWait.of(1, before, NOW.plus(Duration.ofHours(2)))
                .orElseThrow()
                .likely();
        assertThat(later).isGreaterThan(soon.multipliedBy(2));
    }

    /// Checks that the stated uncertainty is accurate when sessions end at random times.
    @Test
    void the_estimates_match_the_10th_50th_and_90th_percentiles() {
        Random random = new Random(7);
        for (int place : List.of(1, 3, 12)) {
            int rounds = 20_000;
            int[] over = new int[3];
            for (int round = 0; round < rounds; round++) {
                double minutes = 1 + random.nextDouble() * 9;
                Instant at = NOW;
                List<Instant> ends = new ArrayList<>();
                for (int i = 0; i < 10; i++) {
                    ends.add(at);
                    at = at.plus(gap(random, minutes));
                }
                Instant now = ends.getLast().plusMillis(1);
                Duration waited = Duration.ZERO;
                for (int i = 0; i < place; i++) waited = waited.plus(gap(random, minutes));
                ExpectedWait estimate = ExpectedWait.of(place, ends, now).orElseThrow();
                if (waited.compareTo(estimate.soon()) < 0) over[0]++;
                if (waited.compareTo(estimate.likely()) < 0) over[1]++;
                if (waited.compareTo(estimate.late()) < 0) over[2]++;
            }
            assertThat(over[0] / (double) rounds).as("soon, place " + place).isBetween(0.08, 0.12);
            assertThat(over[1] / (double) rounds).as("likely, place " + place).isBetween(0.47, 0.53);
            assertThat(over[2] / (double) rounds).as("late, place " + place).isBetween(0.88, 0.92);
        }
    }

    private static Duration gap(Random random, double minutes) {
        return Duration.ofMillis(Math.round(-Math.log(1 - random.nextDouble()) * minutes * 60_000));
    }
}
