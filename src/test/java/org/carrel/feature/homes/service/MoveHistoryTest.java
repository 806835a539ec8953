package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.feature.homes.model.MoveDecision.LastMove;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.feature.homes.service.MoveHistory.Completed;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class MoveHistoryTest {
    @Test
    void merging_converges_even_if_two_nodes_record_the_same_version() {
        MergeLaws.check(
                new Completed(null, "n1", "manual", 1, 0, Instant.EPOCH, null),
                MoveHistory.TYPE.merge(),
                (last, _, random) -> new Completed(
                        random.nextBoolean() ? last.to() : null,
                        "n" + random.nextInt(3),
                        MoveReason.values()[random.nextInt(MoveReason.values().length)].word(),
                        last.version() + 1,
                        random.nextInt(2),
                        Instant.ofEpochSecond(random.nextInt(3)),
                        random.nextBoolean() ? new HomeRecord("n1", 1, null) : null));
    }

    @Test
    void the_last_move_counts_only_while_the_home_is_on_its_destination() throws IOException {
        NodeName from = new NodeName("n1");
        NodeName to = new NodeName("n2");
        TestClock clock = new TestClock();
        MoveHistory history = new MoveHistory(Stores.inMemory(clock));
        Move move = new Move(ADA, Optional.of(from), to, Move.State.DONE, 0, "", clock.instant());
        history.record(move, MoveReason.MANUAL, 2, 0, Optional.empty());
        clock.advance(Duration.ofHours(1));
        assertThat(history.lastMove(ADA, to)).contains(new LastMove(MoveReason.MANUAL, Duration.ofHours(1)));
        assertThat(history.lastMove(ADA, from)).isEmpty();
    }

    @Test
    void complete_moves_keep_the_origin_for_good_and_a_failover_changes_it() throws IOException {
        TestClock clock = new TestClock();
        MoveHistory history = new MoveHistory(Stores.inMemory(clock));
        Entry first = new Entry(new NodeName("n1"), 1);
        Entry current = first;
        for (int version = 2; version <= 3; version++) {
            Entry next = new Entry(new NodeName("n" + version), version);
            Move move =
                    new Move(ADA, Optional.of(current.node()), next.node(), Move.State.DONE, 0, "", clock.instant());
            history.record(move, MoveReason.BUSY, version, 0, Optional.of(current));
            clock.advance(Duration.ofDays(30));
            assertThat(history.originOf(ADA, next)).isEqualTo(first);
            current = next;
        }
        assertThat(history.all()).isEmpty();
        for (Entry failover : List.of(new Entry(current.node(), 4), new Entry(first.node(), 3)))
            assertThat(history.originOf(ADA, failover)).isEqualTo(failover);
    }
}
