package org.carrel.feature.fronts.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.FrontRules;
import org.carrel.feature.fronts.model.BalancerEffect.Ask;
import org.carrel.feature.fronts.model.BalancerEffect.LeaveWord;
import org.carrel.feature.fronts.model.BalancerEffect.TakeWordBack;
import org.carrel.feature.fronts.model.BalancerEffect.TurnAway;
import org.carrel.feature.fronts.model.BalancerEvent.Came;
import org.carrel.feature.fronts.model.BalancerEvent.Copies;
import org.carrel.feature.fronts.model.BalancerEvent.Gone;
import org.carrel.feature.fronts.model.BalancerEvent.Left;
import org.carrel.feature.fronts.model.BalancerEvent.Refused;
import org.carrel.feature.fronts.model.BalancerEvent.Room;
import org.carrel.feature.fronts.model.BalancerEvent.Seated;
import org.carrel.feature.fronts.model.BalancerEvent.Tick;
import org.carrel.domain.session.SessionId;
import org.junit.jupiter.api.Test;

/// Two connections to a copy, three clients in line, ten seconds of patience.
class BalancerStateTest {
    private static final SessionId A = new SessionId("a".repeat(16));
    private static final SessionId B = new SessionId("b".repeat(16));
    private static final SessionId C = new SessionId("c".repeat(16));
    private static final SessionId D = new SessionId("d".repeat(16));

    private final BalancerState seating = seating(1);
    private Instant now = Instant.EPOCH;

    private static BalancerState seating(long lot) {
        return new BalancerState(
                new FrontRules(6311, List.of(), 2, 3, Duration.ofSeconds(10), Optional.empty(), Optional.empty()), lot);
    }

    private List<BalancerEffect> on(BalancerEvent event) {
        return seating.on(event, now);
    }

    /// @return the copy it is led to
    private SessionId came(long client) {
        List<BalancerEffect> effects = on(new Came(client));
        assertThat(effects).hasSize(1).first().isInstanceOf(Ask.class);
        Ask ask = (Ask) effects.getFirst();
        assertThat(ask.client()).isEqualTo(client);
        return ask.copy();
    }

    private void seated(long... clients) {
        for (long client : clients) {
            came(client);
            assertThat(on(new Seated(client))).isEmpty();
        }
    }

    @Test
    void clients_are_spread_evenly_and_each_in_turn() {
        on(new Copies(Set.of(A, B, C)));
        List<SessionId> first = new ArrayList<>();
        for (long client = 0; client < 3; client++) first.add(came(client));
        assertThat(first).containsExactlyInAnyOrder(A, B, C);
        on(new Left(first.get(1)));
        assertThat(came(3)).isEqualTo(first.get(1));
        // one after the other: each time another copy
        for (SessionId copy : first) on(new Left(copy));
        assertThat(List.of(came(4), came(5), came(6))).containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void fronts_do_not_all_begin_with_the_same_copy() {
        Set<SessionId> begun = new HashSet<>();
        for (long lot = 0; lot < 20; lot++) {
            BalancerState one = seating(lot * 0x9e3779b97f4a7c15L);
            one.on(new Copies(Set.of(A, B, C)), now);
            begun.add(((Ask) one.on(new Came(0), now).getFirst()).copy());
        }
        assertThat(begun).containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void who_is_refused_is_tried_at_three_copies_and_then_stands_in_line() {
        on(new Copies(Set.of(A, B, C, D)));
        Set<SessionId> tried = new HashSet<>();
        SessionId at = came(1);
        for (int i = 1; i < BalancerState.TRIES; i++) {
            tried.add(at);
            at = ((Ask) on(new Refused(1, at, true)).getFirst()).copy();
            assertThat(tried).doesNotContain(at);
        }
        assertThat(on(new Refused(1, at, true)))
                .containsExactlyInAnyOrder(
                        new LeaveWord(A, Duration.ZERO),
                        new LeaveWord(B, Duration.ZERO),
                        new LeaveWord(C, Duration.ZERO),
                        new LeaveWord(D, Duration.ZERO));
        assertThat(seating.waiting()).isEqualTo(1);
        assertThat(on(new Room(C)))
                .contains(new Ask(1, C), new TakeWordBack(A), new TakeWordBack(B), new TakeWordBack(D))
                .hasSize(4);
    }

    @Test
    void who_was_first_in_line_and_is_refused_is_first_again() {
        on(new Copies(Set.of(A)));
        on(new Refused(1, came(1), true));
        on(new Came(2));
        on(new Came(3));
        assertThat(on(new Room(A))).contains(new Ask(1, A));
        assertThat(on(new Room(A))).contains(new Ask(2, A));
        on(new Refused(2, A, true));
        on(new Refused(1, A, true));
        assertThat(on(new Room(A))).contains(new Ask(1, A));
        assertThat(on(new Room(A))).contains(new Ask(2, A));
        assertThat(on(new Left(A))).contains(new Ask(3, A));
    }

    @Test
    void whose_connection_ends_makes_room_for_the_first_in_line_at_once() {
        on(new Copies(Set.of(A)));
        seated(1, 2);
        assertThat(on(new Came(3))).as("others can't make room here").isEmpty();
        on(new Came(4));
        assertThat(on(new Left(A))).containsExactly(new Ask(3, A));
        assertThat(on(new Left(A))).containsExactly(new Ask(4, A));
        assertThat(seating.waiting()).isZero();
    }

    @Test
    void a_copy_that_was_away_gets_clients_again_when_it_is_back() {
        on(new Copies(Set.of(A)));
        seated(1);
        on(new Copies(Set.of()));
        assertThat(on(new Came(2))).as("it waits").isEmpty();
        assertThat(on(new Left(A))).as("nobody is led there").isEmpty();
        assertThat(on(new Copies(Set.of(A)))).containsExactly(new LeaveWord(A, Duration.ZERO));
        assertThat(on(new Room(A))).containsExactly(new Ask(2, A));
    }

    @Test
    void one_that_can_not_be_reached_rests_for_a_second() {
        on(new Copies(Set.of(A, B)));
        SessionId broken = came(1);
        SessionId other = ((Ask) on(new Refused(1, broken, false)).getFirst()).copy();
        assertThat(other).isNotEqualTo(broken);
        assertThat(came(2)).isEqualTo(other);
        assertThat(on(new Came(3))).as("no word where it rests").isEmpty();
        now = now.plus(BalancerState.REST);
        assertThat(on(new Tick())).containsExactly(new LeaveWord(broken, BalancerState.REST));
    }

    @Test
    void the_line_is_bounded_and_so_is_the_wait() {
        on(new Copies(Set.of(A)));
        seated(0, 1);
        for (long client = 2; client < 5; client++)
            assertThat(on(new Came(client))).isEmpty();
        assertThat(on(new Came(5))).containsExactly(new TurnAway(5));
        on(new Gone(3));
        now = now.plus(Duration.ofSeconds(4));
        assertThat(on(new Came(6))).as("there is a place in line again").isEmpty();
        now = now.plus(Duration.ofSeconds(7));
        assertThat(on(new Tick())).containsExactly(new TurnAway(2), new TurnAway(4));
        assertThat(seating.waiting()).isEqualTo(1);
    }

    @Test
    void who_hangs_up_while_a_copy_is_asked_leaves_nothing() {
        on(new Copies(Set.of(A)));
        on(new Refused(1, came(1), true));
        on(new Room(A));
        on(new Gone(1));
        assertThat(on(new Refused(1, A, true))).isEmpty();
        assertThat(seating.waiting()).isZero();
        // all there was is free again
        seated(2, 3);
        assertThat(on(new Came(4))).isEmpty();
    }
}
