package org.carrel.feature.compat.maat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.feature.compat.maat.PendingUsers.Answer;
import org.junit.jupiter.api.Test;

/// Who is let in, and when a request is over.
class PendingUsersTest {
    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final Map<String, List<Instant>> NONE = Map.of();

    private final PendingUsers pendingUsers = new PendingUsers(new PendingUsers.Rules(1, Duration.ofSeconds(30)));

    @Test
    void a_request_lives_its_time_and_no_longer() {
        assertThat(pendingUsers.ask("ada", 0, false, NONE, NOW)).isEqualTo(Answer.GRANTED);
        pendingUsers.forget(NONE, NOW.plusMillis(29_999));
        assertThat(pendingUsers.alive()).containsEntry("ada", List.of(NOW));
        pendingUsers.forget(NONE, NOW.plusSeconds(30));
        assertThat(pendingUsers.alive()).isEmpty();
        assertThat(pendingUsers.changed()).isEqualTo(NOW.plusSeconds(30));
    }

    @Test
    void a_newer_process_of_the_user_answers_all_older_requests() {
        pendingUsers.ask("ada", 0, true, NONE, NOW);
        pendingUsers.ask("ada", 0, true, NONE, NOW.plusSeconds(1));
        pendingUsers.ask("ada", 0, true, NONE, NOW.plusSeconds(3));
        pendingUsers.ask("ben", 0, true, NONE, NOW);
        pendingUsers.forget(Map.of("ada", List.of(NOW.plusSeconds(2))), NOW.plusSeconds(4));
        assertThat(pendingUsers.alive())
                .containsEntry("ada", List.of(NOW.plusSeconds(3)))
                .containsKey("ben");
    }

    @Test
    void an_older_process_answers_nothing_but_for_the_precision_of_its_start() {
        pendingUsers.ask("ada", 0, true, NONE, NOW);
        pendingUsers.forget(Map.of("ada", List.of(NOW.minusMillis(21))), NOW.plusSeconds(1));
        assertThat(pendingUsers.alive()).containsKey("ada");
        pendingUsers.forget(Map.of("ada", List.of(NOW.minusMillis(20))), NOW.plusSeconds(1));
        assertThat(pendingUsers.alive()).isEmpty();
    }

    @Test
    void processes_and_requests_together_are_a_user_s_maximum() {
        Map<String, List<Instant>> one = Map.of("ada", List.of(NOW.minusSeconds(90)));
        assertThat(pendingUsers.ask("ada", 1, false, one, NOW)).isEqualTo(Answer.AT_MAXIMUM);
        assertThat(pendingUsers.ask("ben", 1, false, one, NOW)).isEqualTo(Answer.GRANTED);
        assertThat(pendingUsers.ask("ben", 2, false, one, NOW)).isEqualTo(Answer.AT_MAXIMUM);
        assertThat(pendingUsers.ask("ben", 2, true, one, NOW)).isEqualTo(Answer.GRANTED);
    }

    @Test
    void what_is_three_or_more_away_is_refused() {
        Map<String, List<Instant>> five = Map.of("zoe", java.util.Collections.nCopies(5, NOW.minusSeconds(90)));
        assertThat(pendingUsers.ask("a", 2, false, five, NOW)).isEqualTo(Answer.STALE);
        assertThat(pendingUsers.ask("a", 8, false, five, NOW)).isEqualTo(Answer.STALE);
        assertThat(pendingUsers.ask("a", Long.MAX_VALUE / 2, false, five, NOW)).isEqualTo(Answer.STALE);
        assertThat(pendingUsers.ask("a", 3, false, five, NOW)).isEqualTo(Answer.GRANTED);
        // six now
        assertThat(pendingUsers.ask("b", 8, false, five, NOW)).isEqualTo(Answer.GRANTED);
        assertThat(pendingUsers.alive()).containsOnlyKeys("a", "b");
    }

    @Test
    void force_registers_without_those_checks_but_within_the_bounds() {
        for (int i = 0; i < PendingUsers.MOST_OF_USER; i++)
            assertThat(pendingUsers.ask("ada", 999, true, NONE, NOW)).isEqualTo(Answer.GRANTED);
        assertThat(pendingUsers.ask("ada", 999, true, NONE, NOW)).isEqualTo(Answer.CROWDED);
        for (int user = 0; pendingUsers.count() < PendingUsers.MOST; user++)
            pendingUsers.ask("u" + user / PendingUsers.MOST_OF_USER, 0, true, NONE, NOW);
        assertThat(pendingUsers.ask("last", 0, true, NONE, NOW)).isEqualTo(Answer.CROWDED);
        assertThat(pendingUsers.count()).isEqualTo(PendingUsers.MOST);
    }

    @Test
    void a_clock_that_is_set_back_keeps_no_request_for_ever() {
        pendingUsers.ask("ada", 0, false, NONE, NOW);
        pendingUsers.forget(NONE, NOW.minusSeconds(3600));
        assertThat(pendingUsers.alive()).isEmpty();
    }
}
