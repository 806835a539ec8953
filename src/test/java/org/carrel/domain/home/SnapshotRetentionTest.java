package org.carrel.domain.home;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotRetentionTest {
    private static final Instant START = Instant.parse("2026-01-02T10:00:00Z");

    /// Takes a snapshot at each interval and deletes the expired ones at once, as a node does.
    private static List<Instant> keptAfter(Duration total, Duration interval) {
        List<Instant> kept = new ArrayList<>();
        for (Instant now = START; !now.isAfter(START.plus(total)); now = now.plus(interval)) {
            kept.add(now);
            kept.removeAll(SnapshotRetention.expired(kept, now));
        }
        return kept;
    }

    @Test
    void all_recent_snapshots_stay_then_one_for_each_hour_and_then_one_for_each_day() {
        Instant end = START.plus(Duration.ofDays(10));
        List<Instant> kept = keptAfter(Duration.ofDays(10), Duration.ofMinutes(3));
        for (int minutes = 0; minutes < 120; minutes += 3) assertThat(kept).contains(end.minusSeconds(60L * minutes));
        for (int hours = 0; hours <= 24; hours++) assertThat(kept).contains(end.minus(Duration.ofHours(hours)));
        for (int days = 0; days <= 7; days++)
            assertThat(kept).contains(end.truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(days)));
        assertThat(kept).hasSize(40 + 23 + 7);
    }

    @Test
    void a_home_without_space_keeps_the_newest_snapshots_and_one_for_each_day() {
        Instant end = START.plus(Duration.ofDays(10)).plus(Duration.ofMinutes(30));
        List<Instant> kept = new ArrayList<>();
        for (Instant now = START; !now.isAfter(end); now = now.plus(Duration.ofMinutes(3))) {
            kept.add(now);
            kept.removeAll(SnapshotRetention.expired(kept, now));
            kept.removeAll(SnapshotRetention.surplus(kept, 0, now));
        }
        assertThat(kept)
                .hasSize(SnapshotRetention.MIN_KEPT)
                .contains(end, end.minus(Duration.ofMinutes(6)), end.truncatedTo(ChronoUnit.HOURS));
        for (int days = 0; days <= 7; days++)
            assertThat(kept).contains(end.truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(days)));
    }

    @Test
    void a_short_interval_keeps_a_limited_number_and_the_state_before_the_first_change() {
        assertThat(keptAfter(Duration.ofMinutes(50), Duration.ofSeconds(5)))
                .hasSize(61)
                .contains(START);
    }
}
