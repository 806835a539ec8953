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
    void with_few_or_old_ends_nobody_knows() {
        assertThat(ExpectedWait.of(1, every(Duration.ofMinutes(5), 3), NOW)).isEmpty();
        assertThat(ExpectedWait.of(1, every(Duration.ofHours(2), 10), NOW)).isEmpty();
        assertThat(ExpectedWait.of(1, List.of(), NOW)).isEmpty();
        // a line so long that it would be tomorrow
        assertThat(ExpectedWait.of(500, every(Duration.ofMinutes(5), 10), NOW)).isEmpty();
    }

    @Test
    void further_behind_is_longer_and_surer_in_proportion() {
        ExpectedWait next =
                ExpectedWait.of(1, every(Duration.ofMinutes(6), 12), NOW).orElseThrow();
        ExpectedWait tenth =
                ExpectedWait.of(10, every(Duration.ofMinutes(6), 12), NOW).orElseThrow();
        assertThat(next.likely()).isBetween(Duration.ofMinutes(3), Duration.ofMinutes(7));
        assertThat(tenth.likely()).isBetween(Duration.ofMinutes(55), Duration.ofMinutes(70));
        assertThat(next.late().dividedBy(next.soon()))
                .isGreaterThan(tenth.late().dividedBy(tenth.soon()));
        assertThat(next.words()).isEqualTo("probably about 5 min, and unlikely to be more than 17 min");
    }

    @Test
    void silence_since_the_last_end_makes_it_longer() {
        List<Instant> before = every(Duration.ofMinutes(6), 12);
        Duration soon = ExpectedWait.of(1, before, NOW).orElseThrow().likely();
        Duration later = ExpectedWait.of(1, before, NOW.plus(Duration.ofHours(2)))
                .orElseThrow()
                .likely();
        assertThat(later).isGreaterThan(soon.multipliedBy(2));
    }

    /// The error that is stated is the error there is, where places become free by chance.
    @Test
    void of_ten_waits_one_is_over_before_soon_five_before_likely_and_nine_before_late() {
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
                ExpectedWait said = ExpectedWait.of(place, ends, now).orElseThrow();
                if (waited.compareTo(said.soon()) < 0) over[0]++;
                if (waited.compareTo(said.likely()) < 0) over[1]++;
                if (waited.compareTo(said.late()) < 0) over[2]++;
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
