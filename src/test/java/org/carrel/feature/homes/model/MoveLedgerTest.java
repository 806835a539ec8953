package org.carrel.feature.homes.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.model.MoveFixtures.ADA;
import static org.carrel.feature.homes.model.MoveFixtures.CHARGE;
import static org.carrel.feature.homes.model.MoveFixtures.EDITOR;
import static org.carrel.feature.homes.model.MoveFixtures.N1;
import static org.carrel.feature.homes.model.MoveFixtures.N2;
import static org.carrel.feature.homes.model.MoveFixtures.N3;
import static org.carrel.feature.homes.model.MoveFixtures.WAIT;
import static org.carrel.feature.homes.model.MoveFixtures.key;
import static org.carrel.feature.homes.model.MoveFixtures.load;
import static org.carrel.feature.homes.model.MoveFixtures.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.MoveDecision.LastMove;
import org.carrel.feature.homes.model.MoveDecision.Plan;
import org.carrel.feature.homes.model.MoveLedger.Facts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveLedgerTest {
    private static final UserId BEN = new UserId("ben");
    private static final Message NO_SPACE = Message.plain("no space");

    private final MoveLedger ledger = new MoveLedger();
    private Instant now = Instant.EPOCH;
    private Map<NodeName, Integer> homes = Map.of(N1, 40);
    private Set<NodeName> folders = Set.of();

    private static MoveRequest request(Owner user) {
        return request(key(user));
    }

    private static MoveRequest request(SessionKey key) {
        return new MoveRequest(
                key.owner(), key, Map.of(N1, CHARGE, N2, CHARGE, N3, CHARGE), Optional.empty(), WAIT, true);
    }

    /// Returns three nodes with room for 20 sessions each.
    private static KnownNodes reports(int first, int second, int third) {
        return new KnownNodes(List.of(
                node(N1, load(20, first), Set.of()),
                node(N2, load(20, second), Set.of()),
                node(N3, load(20, third), Set.of())));
    }

    private Optional<Plan> plan(Owner user, KnownNodes nodes) {
        return ledger.plan(request(user), new Facts(N1, nodes, homes, Set.of(), folders, Optional.empty()), now);
    }

    private void startMove(Owner user, KnownNodes nodes) {
        ledger.recordMove(request(user), N1, plan(user, nodes).orElseThrow(), now);
    }

    /// Lets a move fail, and waits until the ledger plans the next attempt.
    private long secondsUntilRetry(boolean hasSentFiles) {
        KnownNodes nodes = reports(20, 0, 0);
        startMove(ADA, nodes);
        ledger.recordFailure(ADA, NO_SPACE, hasSentFiles, now);
        long seconds = 0;
        for (; seconds < 3600 && plan(ADA, nodes).isEmpty(); seconds++) now = now.plusSeconds(1);
        return seconds;
    }

    @Test
    void a_start_counts_on_its_node_before_the_node_reports_it() {
        KnownNodes nodes = reports(20, 19, 20);
        startMove(ADA, nodes);
        assertThat(plan(BEN, nodes)).isEmpty();
        now = now.plus(MoveLedger.PROMISE_TIME).plusSeconds(1);
        assertThat(plan(BEN, nodes)).isPresent();
    }

    @Test
    void a_reported_session_does_not_count_twice() {
        startMove(ADA, reports(20, 18, 20));
        KnownNodes later =
                new KnownNodes(List.of(node(N1, load(20, 20), Set.of()), node(N2, load(20, 19), Set.of(key(ADA)))));
        assertThat(plan(BEN, later)).isPresent();
    }

    @Test
    void a_repeated_request_does_not_compete_with_itself() {
        homes = Map.of();
        ledger.recordStay(request(ADA), N1, now);
        assertThat(plan(ADA, reports(19, 0, 0))).isEmpty();
        assertThat(plan(BEN, reports(19, 0, 0)).map(Plan::reason)).contains(MoveReason.FULL);
    }

    @Test
    void a_home_stays_while_another_session_of_its_user_is_about_to_start() {
        ledger.recordStay(request(new SessionKey(ADA, EDITOR, "second")), N1, now);
        assertThat(plan(ADA, reports(20, 0, 0))).isEmpty();
    }

    @Test
    void a_home_stays_with_its_group_folder() {
        folders = Set.of(N1);
        assertThat(plan(ADA, reports(20, 0, 0))).isEmpty();
    }

    @Test
    void a_home_that_is_on_its_way_counts_at_its_destination() {
        homes = Map.of(N1, 21, N2, 18, N3, 21);
        startMove(ADA, reports(8, 0, 8));
        assertThat(plan(BEN, reports(8, 0, 8))).isEmpty();
    }

    @Test
    void a_long_move_keeps_its_place_while_somebody_follows_it() {
        KnownNodes nodes = reports(20, 19, 20);
        startMove(ADA, nodes);
        for (int i = 0; i < 5; i++) {
            now = now.plus(MoveLedger.PROMISE_TIME);
            assertThat(ledger.follow(request(ADA), now)).contains(N2);
            assertThat(plan(BEN, nodes)).isEmpty();
        }
        ledger.recordArrival(ADA);
        assertThat(ledger.follow(request(ADA), now)).isEmpty();
    }

    @Test
    void a_failed_move_gives_up_its_place() {
        KnownNodes nodes = reports(20, 19, 20);
        startMove(ADA, nodes);
        ledger.recordFailure(ADA, NO_SPACE, false, now);
        assertThat(ledger.lastFailure(ADA)).contains(NO_SPACE);
        assertThat(plan(BEN, nodes)).isPresent();
    }

    @Test
    void the_second_attempt_goes_to_another_node() {
        secondsUntilRetry(false);
        assertThat(plan(ADA, reports(20, 0, 10)).map(Plan::to)).contains(N3);
    }

    @Test
    void the_delay_after_a_refusal_doubles_up_to_a_minute() {
        for (long expected : new long[] {1, 2, 4, 8, 16, 32, 60, 60})
            assertThat(secondsUntilRetry(false)).isEqualTo(expected);
    }

    @Test
    void the_delay_after_a_transfer_doubles_up_to_half_an_hour() {
        for (long expected : new long[] {5, 10, 20, 40, 80, 160, 320, 640, 1280, 1800})
            assertThat(secondsUntilRetry(true)).isEqualTo(expected);
    }

    @Test
    void a_user_who_can_start_at_once_does_not_wait_for_a_second_attempt() {
        secondsUntilRetry(false);
        assertThat(plan(ADA, reports(12, 0, 0))).isEmpty();
        now = now.plus(Duration.ofHours(2));
        assertThat(plan(ADA, reports(12, 0, 0))).isPresent();
    }

    @Test
    void an_arrival_ends_the_memory_of_failures() {
        secondsUntilRetry(false);
        ledger.recordArrival(ADA);
        assertThat(ledger.lastFailure(ADA)).isEmpty();
    }

    @Test
    void a_node_with_its_share_of_homes_gives_up_homes_only_after_a_long_overload() {
        homes = Map.of(N1, 20, N2, 20, N3, 20);
        assertThat(plan(ADA, reports(12, 0, 0))).isEmpty();
        now = now.plus(MoveLedger.LONG_BUSY);
        assertThat(plan(ADA, reports(12, 0, 0))).isPresent();
    }

    @Test
    void an_overload_starts_again_after_it_has_ended_or_nobody_has_seen_it() {
        homes = Map.of(N1, 20, N2, 20, N3, 20);
        plan(ADA, reports(12, 0, 0));
        plan(ADA, reports(12, 12, 12));
        now = now.plus(MoveLedger.LONG_BUSY);
        assertThat(plan(ADA, reports(12, 0, 0))).isEmpty();
        now = now.plus(Duration.ofHours(1));
        assertThat(plan(ADA, reports(12, 0, 0))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"25, 1", "25, 7", "25, 60", "60, 1", "60, 7", "60, 60"})
    void sixty_users_of_one_node_spread_evenly_and_then_stay(int slots, int reportEvery) {
        for (int seed = 0; seed < 6; seed++)
            for (Duration pause : List.of(Duration.ofHours(1), Duration.ofDays(1), Duration.ofDays(8))) {
                Campus campus = new Campus(slots, reportEvery, seed % 3 == 0);
                Collections.shuffle(campus.order, new Random(seed));
                campus.visit();
                assertThat(campus.maxSessions()).as("seed %d", seed).isLessThanOrEqualTo(23);

                campus.time = campus.time.plus(pause);
                // In the worst order, all users of one node arrive before those of the next.
                if (seed % 2 == 0) campus.order.sort(Comparator.comparing(it -> it.home.value()));
                else Collections.shuffle(campus.order, new Random(-seed));
                assertThat(campus.visit()).as("seed %d after %s", seed, pause).isLessThanOrEqualTo(3);
                assertThat(campus.maxSessions()).as("seed %d", seed).isLessThanOrEqualTo(23);
            }
    }

    private static final class Student {
        final UserId user;
        NodeName home = N1;
        NodeName replica;
        Optional<Instant> movedAt = Optional.empty();

        Student(UserId user, NodeName replica) {
            this.user = user;
            this.replica = replica;
        }
    }

    /// Three equal nodes and 60 students, so that 23 sessions are 1.15 times the mean. Moves finish and sessions
    /// appear only with the nodes' next report.
    private static final class Campus {
        final List<Student> order = new ArrayList<>();
        Instant time = Instant.EPOCH;
        private final MoveLedger ledger = new MoveLedger();
        private final Map<Student, NodeName> sessions = new HashMap<>();
        private final int slots;
        private final int reportEvery;

        /// @param reportEvery the number of arrivals between two reports
        Campus(int slots, int reportEvery, boolean hasAllReplicasOnOneNode) {
            this.slots = slots;
            this.reportEvery = reportEvery;
            for (int i = 0; i < 60; i++)
                order.add(new Student(new UserId("s" + i), hasAllReplicasOnOneNode || i % 2 == 0 ? N2 : N3));
        }

        /// Lets all students arrive on empty nodes, and returns the number of moves.
        int visit() {
            sessions.clear();
            KnownNodes reported = report();
            int moves = 0;
            for (Student student : order) {
                time = time.plusMillis(100);
                MoveRequest request = request(student.user);
                Optional<Plan> plan = ledger.plan(request, facts(student, reported), time);
                if (plan.isPresent()) {
                    ledger.recordMove(request, student.home, plan.get(), time);
                    moves++;
                } else ledger.recordStay(request, student.home, time);
                sessions.put(student, plan.map(Plan::to).orElse(student.home));
                if (sessions.size() % reportEvery == 0) reported = report();
            }
            report();
            return moves;
        }

        private Facts facts(Student student, KnownNodes reported) {
            Map<NodeName, Integer> counts = new HashMap<>();
            order.forEach(it -> counts.merge(it.home, 1, Integer::sum));
            Optional<LastMove> last =
                    student.movedAt.map(at -> new LastMove(MoveReason.BUSY, Duration.between(at, time)));
            return new Facts(student.home, reported, counts, Set.of(student.replica), Set.of(), last);
        }

        private KnownNodes report() {
            sessions.forEach((student, node) -> {
                if (student.home.equals(node)) return;
                student.replica = student.home;
                student.home = node;
                student.movedAt = Optional.of(time);
                ledger.recordArrival(student.user);
            });
            return new KnownNodes(List.of(N1, N2, N3).stream()
                    .map(name -> node(name, load(slots, keysOn(name).size()), keysOn(name)))
                    .toList());
        }

        private Set<SessionKey> keysOn(NodeName name) {
            Set<SessionKey> keys = new HashSet<>();
            sessions.forEach((student, node) -> {
                if (node.equals(name)) keys.add(key(student.user));
            });
            return keys;
        }

        int maxSessions() {
            return Math.max(
                    keysOn(N1).size(), Math.max(keysOn(N2).size(), keysOn(N3).size()));
        }
    }
}
