package org.carrel.feature.compat.maat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.feature.compat.maat.PendingUsers.Outcome;
import org.junit.jupiter.api.Test;

/// Tests which users are admitted and when their pending requests expire.
class PendingUsersTest {
    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final Map<String, List<Instant>> NONE = Map.of();

    private final PendingUsers pendingUsers = new PendingUsers(new PendingUsers.Rules(1, Duration.ofSeconds(30)));

    @Test
    void a_request_expires_on_time() {
        assertThat(pendingUsers.register("ada", 0, false, NONE, NOW)).isEqualTo(Outcome.GRANTED);
        pendingUsers.removeFinished(NONE, NOW.plusMillis(29_999));
        assertThat(pendingUsers.pending()).containsEntry("ada", List.of(NOW));
        pendingUsers.removeFinished(NONE, NOW.plusSeconds(30));
        assertThat(pendingUsers.pending()).isEmpty();
        assertThat(pendingUsers.lastChanged()).isEqualTo(NOW.plusSeconds(30));
    }

    @Test
    void a_newer_process_of_the_user_clears_all_older_requests() {
        pendingUsers.register("ada", 0, true, NONE, NOW);
        pendingUsers.register("ada", 0, true, NONE, NOW.plusSeconds(1));
        pendingUsers.register("ada", 0, true, NONE, NOW.plusSeconds(3));
        pendingUsers.register("ben", 0, true, NONE, NOW);
        pendingUsers.removeFinished(Map.of("ada", List.of(NOW.plusSeconds(2))), NOW.plusSeconds(4));
        assertThat(pendingUsers.pending())
                .containsEntry("ada", List.of(NOW.plusSeconds(3)))
                .containsKey("ben");
    }

    @Test
    void an_older_process_clears_a_request_only_within_the_start_time_precision() {
        pendingUsers.register("ada", 0, true, NONE, NOW);
        pendingUsers.removeFinished(Map.of("ada", List.of(NOW.minusMillis(21))), NOW.plusSeconds(1));
        assertThat(pendingUsers.pending()).containsKey("ada");
        pendingUsers.removeFinished(Map.of("ada", List.of(NOW.minusMillis(20))), NOW.plusSeconds(1));
        assertThat(pendingUsers.pending()).isEmpty();
    }

    @Test
    void processes_and_requests_both_count_toward_the_per_user_limit() {
        Map<String, List<Instant>> one = Map.of("ada", List.of(NOW.minusSeconds(90)));
        assertThat(pendingUsers.register("ada", 1, false, one, NOW)).isEqualTo(Outcome.AT_MAXIMUM);
        assertThat(pendingUsers.register("ben", 1, false, one, NOW)).isEqualTo(Outcome.GRANTED);
        assertThat(pendingUsers.register("ben", 2, false, one, NOW)).isEqualTo(Outcome.AT_MAXIMUM);
        assertThat(pendingUsers.register("ben", 2, true, one, NOW)).isEqualTo(Outcome.GRANTED);
    }

    @Test
    void rejects_a_request_whose_count_is_off_by_three_or_more() {
        Map<String, List<Instant>> five = Map.of("zoe", java.util.Collections.nCopies(5, NOW.minusSeconds(90)));
        assertThat(pendingUsers.register("a", 2, false, five, NOW)).isEqualTo(Outcome.STALE);
        assertThat(pendingUsers.register("a", 8, false, five, NOW)).isEqualTo(Outcome.STALE);
        assertThat(pendingUsers.register("a", Long.MAX_VALUE / 2, false, five, NOW))
                .isEqualTo(Outcome.STALE);
        assertThat(pendingUsers.register("a", 3, false, five, NOW)).isEqualTo(Outcome.GRANTED);
        // The count is now six: five processes and one request.
        assertThat(pendingUsers.register("b", 8, false, five, NOW)).isEqualTo(Outcome.GRANTED);
        assertThat(pendingUsers.pending()).containsOnlyKeys("a", "b");
    }

    @Test
    void force_skips_the_admission_checks_but_not_the_size_limits() {
        for (int i = 0; i < PendingUsers.MAX_REQUESTS_PER_USER; i++)
            assertThat(pendingUsers.register("ada", 999, true, NONE, NOW)).isEqualTo(Outcome.GRANTED);
        assertThat(pendingUsers.register("ada", 999, true, NONE, NOW)).isEqualTo(Outcome.CROWDED);
        for (int user = 0; pendingUsers.count() < PendingUsers.MAX_REQUESTS; user++)
            pendingUsers.register("u" + user / PendingUsers.MAX_REQUESTS_PER_USER, 0, true, NONE, NOW);
        assertThat(pendingUsers.register("last", 0, true, NONE, NOW)).isEqualTo(Outcome.CROWDED);
        assertThat(pendingUsers.count()).isEqualTo(PendingUsers.MAX_REQUESTS);
    }

    @Test
    void requests_expire_when_the_clock_is_set_back() {
        pendingUsers.register("ada", 0, false, NONE, NOW);
        pendingUsers.removeFinished(NONE, NOW.minusSeconds(3600));
        assertThat(pendingUsers.pending()).isEmpty();
    }
}
