package org.carrel.feature.homes.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.model.MoveFixtures.ADA;
import static org.carrel.feature.homes.model.MoveFixtures.CHARGE;
import static org.carrel.feature.homes.model.MoveFixtures.N1;
import static org.carrel.feature.homes.model.MoveFixtures.N2;
import static org.carrel.feature.homes.model.MoveFixtures.N3;
import static org.carrel.feature.homes.model.MoveFixtures.WAIT;
import static org.carrel.feature.homes.model.MoveFixtures.key;
import static org.carrel.feature.homes.model.MoveFixtures.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveDecision.LastMove;
import org.carrel.feature.homes.model.MoveDecision.Plan;
import org.carrel.feature.homes.model.MoveDecision.Site;
import org.junit.jupiter.api.Test;

/// The home is on n1, and a node has room for 20 sessions unless the test says otherwise.
class MoveDecisionTest {
    private static final Site FULL = site(N1, 20, 40);
    private static final Site BUSY = site(N1, 12, 40);
    private static final Site EMPTY = site(N2, 0, 0);

    private Owner owner = ADA;
    private Optional<MoveReason> problem = Optional.empty();
    private Optional<LastMove> lastMove = Optional.empty();
    private boolean balances = true;
    private boolean longBusy;

    private static Site site(NodeName node, int sessions, int homes) {
        return new Site(node, load(20, sessions), CHARGE, homes, false, false, false);
    }

    private static Site withReplica(Site site) {
        return new Site(site.node(), site.load(), CHARGE, site.homes(), true, site.hasFolder(), site.hasFailed());
    }

    private static Site withFolder(Site site) {
        return new Site(site.node(), site.load(), CHARGE, site.homes(), site.hasReplica(), true, site.hasFailed());
    }

    private static Site withFailure(Site site) {
        return new Site(site.node(), site.load(), CHARGE, site.homes(), site.hasReplica(), site.hasFolder(), true);
    }

    private MoveDecision decision(Site... sites) {
        MoveRequest request = new MoveRequest(owner, key(ADA), Map.of(), problem, WAIT, balances);
        return new MoveDecision(request, N1, List.of(sites), lastMove, longBusy);
    }

    private Optional<Plan> plan(Site... sites) {
        return decision(sites).plan();
    }

    private NodeName destination(Site... sites) {
        return plan(sites).orElseThrow().to();
    }

    private void setLastMove(MoveReason reason, Duration age) {
        lastMove = Optional.of(new LastMove(reason, age));
    }

    @Test
    void a_home_leaves_a_full_node_if_the_move_is_quicker_than_the_wait() {
        assertThat(plan(FULL, site(N2, 19, 90))).contains(new Plan(N2, MoveReason.FULL, Optional.of(WAIT)));
    }

    @Test
    void a_home_stays_if_all_nodes_are_full() {
        assertThat(plan(FULL, site(N2, 20, 0))).isEmpty();
        assertThat(plan(FULL)).isEmpty();
    }

    @Test
    void a_home_leaves_a_much_busier_node_only_if_the_move_is_short() {
        assertThat(plan(BUSY, EMPTY))
                .contains(new Plan(N2, MoveReason.BUSY, Optional.of(MoveDecision.MAX_OPTIONAL_TIME)));
    }

    @Test
    void a_difference_of_two_sessions_moves_nothing() {
        assertThat(plan(site(N1, 2, 40), EMPTY)).isEmpty();
        assertThat(plan(site(N1, 3, 40), EMPTY)).isPresent();
    }

    @Test
    void on_large_nodes_the_load_must_differ_by_a_tenth() {
        Site here = new Site(N1, load(200, 99), CHARGE, 400, false, false, false);
        assertThat(plan(here, new Site(N2, load(200, 90), CHARGE, 0, false, false, false)))
                .isEmpty();
        assertThat(plan(here, new Site(N2, load(200, 89), CHARGE, 0, false, false, false)))
                .isPresent();
    }

    @Test
    void a_busier_node_keeps_its_share_of_homes() {
        assertThat(plan(BUSY, site(N2, 0, 38))).isEmpty();
        assertThat(plan(BUSY, site(N2, 0, 37))).isPresent();
    }

    @Test
    void a_larger_node_has_a_larger_share_of_homes() {
        assertThat(plan(BUSY, new Site(N2, load(40, 0), CHARGE, 70, false, false, false)))
                .isPresent();
    }

    @Test
    void a_node_that_stays_overloaded_gives_up_homes_regardless_of_its_share() {
        longBusy = true;
        assertThat(plan(BUSY, site(N2, 0, 40))).isPresent();
        assertThat(plan(BUSY, site(N2, 8, 40))).isEmpty();
    }

    @Test
    void a_node_is_overloaded_if_it_is_half_full_and_twice_as_full_as_another() {
        assertThat(decision(site(N1, 9, 0), site(N2, 4, 0)).isOverloaded()).isTrue();
        assertThat(decision(site(N1, 9, 0), site(N2, 5, 0)).isOverloaded()).isFalse();
        assertThat(decision(site(N1, 8, 0), EMPTY).isOverloaded()).isFalse();
        assertThat(decision(FULL).isOverloaded()).isFalse();
    }

    @Test
    void a_cluster_that_packs_its_sessions_moves_homes_only_from_full_nodes() {
        balances = false;
        assertThat(plan(BUSY, EMPTY)).isEmpty();
        assertThat(plan(FULL, EMPTY)).isPresent();
    }

    @Test
    void a_home_that_must_leave_has_no_time_limit_and_accepts_a_full_node() {
        for (MoveReason reason : List.of(MoveReason.DRAINING, MoveReason.UNSUITABLE)) {
            problem = Optional.of(reason);
            assertThat(plan(site(N2, 20, 0))).contains(new Plan(N2, reason, Optional.empty()));
            assertThat(plan()).isEmpty();
        }
    }

    @Test
    void a_home_stays_if_nothing_is_known_about_its_node() {
        assertThat(plan(EMPTY)).isEmpty();
    }

    @Test
    void the_destination_is_the_emptiest_node_and_the_name_breaks_a_tie() {
        assertThat(destination(FULL, site(N2, 5, 0), site(N3, 4, 0))).isEqualTo(N3);
        assertThat(destination(FULL, site(N3, 0, 0), EMPTY)).isEqualTo(N2);
    }

    @Test
    void the_replica_counts_more_than_the_load() {
        assertThat(destination(FULL, EMPTY, withReplica(site(N3, 19, 0)))).isEqualTo(N3);
    }

    @Test
    void a_group_folder_counts_more_than_the_replica() {
        assertThat(destination(FULL, withReplica(EMPTY), withFolder(site(N3, 19, 0))))
                .isEqualTo(N3);
    }

    @Test
    void room_counts_more_than_a_group_folder_and_the_replica() {
        problem = Optional.of(MoveReason.DRAINING);
        assertThat(destination(withFolder(withReplica(site(N2, 20, 0))), site(N3, 19, 0)))
                .isEqualTo(N3);
    }

    @Test
    void a_destination_that_has_failed_is_the_last_resort() {
        Site failed = withFailure(withReplica(EMPTY));
        assertThat(destination(FULL, failed, site(N3, 19, 0))).isEqualTo(N3);
        assertThat(destination(FULL, failed)).isEqualTo(N2);
        assertThat(plan(BUSY, failed)).isEmpty();
    }

    @Test
    void a_home_that_has_just_moved_stays_on_a_busy_node_until_the_next_day() {
        setLastMove(MoveReason.FULL, MoveDecision.MIN_STAY_IF_BUSY.minusSeconds(1));
        assertThat(plan(BUSY, EMPTY)).isEmpty();
        setLastMove(MoveReason.FULL, MoveDecision.MIN_STAY_IF_BUSY);
        assertThat(plan(BUSY, EMPTY)).isPresent();
    }

    @Test
    void a_home_that_has_just_moved_stays_on_a_full_node_for_a_while() {
        setLastMove(MoveReason.BUSY, MoveDecision.MIN_STAY_IF_FULL.minusSeconds(1));
        assertThat(plan(FULL, EMPTY)).isEmpty();
        setLastMove(MoveReason.BUSY, MoveDecision.MIN_STAY_IF_FULL);
        assertThat(plan(FULL, EMPTY)).isPresent();
    }

    @Test
    void a_home_that_has_just_moved_leaves_an_unsuitable_node_at_once() {
        setLastMove(MoveReason.BUSY, Duration.ZERO);
        problem = Optional.of(MoveReason.UNSUITABLE);
        assertThat(plan(EMPTY)).isPresent();
    }

    @Test
    void only_a_drain_undoes_a_manual_move_within_a_week() {
        setLastMove(MoveReason.MANUAL, MoveDecision.MANUAL_STAY.minusSeconds(1));
        assertThat(plan(BUSY, EMPTY)).isEmpty();
        assertThat(plan(FULL, EMPTY)).isEmpty();
        problem = Optional.of(MoveReason.UNSUITABLE);
        assertThat(plan(EMPTY)).isEmpty();
        problem = Optional.of(MoveReason.DRAINING);
        assertThat(plan(EMPTY)).isPresent();
    }

    @Test
    void a_manual_move_stops_counting_after_a_week() {
        setLastMove(MoveReason.MANUAL, MoveDecision.MANUAL_STAY);
        assertThat(plan(BUSY, EMPTY)).isPresent();
    }

    @Test
    void the_storage_of_an_app_moves_only_for_a_drain() {
        owner = Owner.Role.STORAGE.of("survey");
        assertThat(plan(FULL, EMPTY)).isEmpty();
        problem = Optional.of(MoveReason.UNSUITABLE);
        assertThat(plan(EMPTY)).isEmpty();
        problem = Optional.of(MoveReason.DRAINING);
        assertThat(plan(EMPTY)).isPresent();
    }
}
