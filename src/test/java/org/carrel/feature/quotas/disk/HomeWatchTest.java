package org.carrel.feature.quotas.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.domain.session.SessionId;
import org.junit.jupiter.api.Test;

/// Tests when a home directory is measured and when its sessions are stopped. All sizes are in MiB.
class HomeWatchTest {
    private static final SessionId FIRST = new SessionId("a".repeat(16));
    private static final SessionId SECOND = new SessionId("b".repeat(16));

    private final HomeWatch watch = new HomeWatch();
    private Set<SessionId> sessions = Set.of(FIRST);
    private long limit = 1000;
    private long free = 50_000;
    private Instant now = Instant.parse("2026-10-01T08:00:00Z");

    @Test
    void a_session_is_stopped_at_ten_percent_over_the_quota() {
        measure(10);
        assertThat(measure(1100)).isEmpty();
        assertThat(measure(1101)).containsExactly(FIRST);
    }

    @Test
    void a_session_that_starts_with_a_full_home_is_stopped_only_if_it_keeps_writing() {
        measure(10);
        measure(3000);
        sessions = Set.of(SECOND);
        assertThat(measure(4000)).isEmpty();
        assertThat(measure(4060)).isEmpty();
        assertThat(measure(4120)).containsExactly(SECOND);
    }

    @Test
    void space_above_the_quota_cannot_be_used_again_after_it_was_freed() {
        measure(4000);
        measure(2000);
        assertThat(measure(2200)).containsExactly(FIRST);
    }

    @Test
    void lowering_the_quota_stops_no_session() {
        measure(10);
        limit = 100;
        assertThat(measure(900)).isEmpty();
    }

    @Test
    void a_failed_measurement_neither_stops_a_session_nor_raises_its_allowance() {
        measure(10);
        assertThat(watch.complete(attempt(), OptionalLong.empty(), now)).isEmpty();
        assertThat(measure(2000)).containsExactly(FIRST);
    }

    @Test
    void a_home_is_measured_every_thirty_seconds() {
        measure(10);
        now = now.plusSeconds(29);
        assertThat(watch.isDue(attempt(), false)).isFalse();
        now = now.plusSeconds(1);
        assertThat(watch.isDue(attempt(), false)).isTrue();
        assertThat(watch.isDue(attempt(), true)).as("asleep").isFalse();
    }

    @Test
    void a_home_is_measured_sooner_when_the_disk_fills_up() {
        measure(10);
        measure(1050);
        free -= 40;
        assertThat(watch.isDue(attempt(), false)).isFalse();
        free -= 20;
        assertThat(watch.isDue(attempt(), false)).isTrue();
    }

    @Test
    void a_home_that_is_slow_to_measure_is_measured_less_often() {
        watch.complete(attempt(), OptionalLong.of(0), now.plusSeconds(10));
        now = now.plusSeconds(209);
        assertThat(watch.isDue(attempt(), false)).isFalse();
        now = now.plusSeconds(1);
        assertThat(watch.isDue(attempt(), false)).isTrue();
    }

    @Test
    void a_home_is_measured_once_more_after_its_last_session() {
        measure(10);
        sessions = Set.of();
        assertThat(watch.isDue(attempt(), false)).isTrue();
        assertThat(watch.isFinished()).isFalse();
        measure(20);
        assertThat(watch.isFinished()).isTrue();
    }

    private HomeWatch.Attempt attempt() {
        return new HomeWatch.Attempt(sessions, limit << 20, free << 20, now, Instant.EPOCH);
    }

    private Set<SessionId> measure(long size) {
        return watch.complete(attempt(), OptionalLong.of(size << 20), now);
    }
}
