package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.Use;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.session.UsedTime;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Weekly quotas count all that is known to be used, whoever knows it.
class UsedThisWeekTest {
    private static final Instant NOW = FakeAgent.NOW;
    private static final NodeName N1 = new NodeName("n1");
    private static final UserId ADA = new UserId("ada");
    private static final Duration KEPT = Duration.ofDays(400);

    @TempDir
    private Path directory;

    private final Map<NodeName, List<UsagePeriod>> machines = new ConcurrentHashMap<>();

    private final Map<NodeName, OtherNode.State> states = new ConcurrentHashMap<>(Map.of(N1, OtherNode.State.UP));
    private final Queue<NodeName> asked = new ConcurrentLinkedQueue<>();

    private final Nodes cluster = node -> new FakeNode() {
        @Override
        public List<Tally.Line> tally(UsageQuery query) {
            asked.add(node);
            Tally tally = new Tally(query);
            machines.getOrDefault(node, List.of()).forEach(tally::add);
            return tally.lines();
        }

        @Override
        public MachineFacts machines(Instant from, Instant until, List<Ran> told) {
            return MachineFacts.NOTHING;
        }
    };

    private UsedThisWeek used(Optional<CentralLedger> central) {
        Map<NodeName, OtherNode> others = new HashMap<>();
        states.forEach((node, state) -> others.put(
                node,
                new OtherNode(
                        new NodeId("000000000000000" + node.value().charAt(1)),
                        node,
                        new Candidate("127.0.0.1", 1).toString(),
                        state,
                        Optional.empty(),
                        Optional.empty())));
        ViewBoard board = new ViewBoard();
        board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
        return new UsedThisWeek(
                new AllLedgers(board, cluster), central, () -> NOW, ZoneOffset.UTC, Duration.ofMinutes(2));
    }

    private static UsagePeriod spell(String session, int hours) {
        return spell(session, "faithful", hours);
    }

    private static UsagePeriod spell(String session, String app, int hours) {
        return new UsagePeriod(
                new UsagePeriod.Subject(session, false),
                NOW.minus(Duration.ofHours(hours)),
                NOW,
                Use.USED,
                ADA,
                Set.of(),
                new AppId(app),
                "n1",
                "process",
                Drawn.NOTHING);
    }

    /// With what a machine has copied that is gone since.
    private CentralLedger central(UsagePeriod copied) throws Exception {
        Books own = Books.file(directory.resolve("gone"));
        try (LocalBooks books = new LocalBooks(own, KEPT, true, () -> NOW)) {
            books.put(List.of(copied));
            books.write();
        }
        CentralLedger central = new CentralLedger(own, Books.file(directory.resolve("central")), KEPT, () -> NOW);
        central.copy();
        return central;
    }

    @Test
    void what_was_used_on_a_machine_that_is_gone_counts_by_the_database() throws Exception {
        UsedThisWeek used = used(Optional.of(central(spell("a", 20))));
        machines.put(N1, List.of(spell("b", 3)));
        assertThat(used.thisWeek(ADA).time(Optional.empty())).isEqualTo(Duration.ofHours(20));
        machines.put(N1, List.of(spell("a", 21)));
        assertThat(used.thisWeek(ADA).time(Optional.empty()))
                .as("what isn't copied yet")
                .isEqualTo(Duration.ofHours(21));
    }

    private record Away(String name) implements Books {
        @Override
        public Connection open() throws SQLException {
            throw new SQLException("refused");
        }
    }

    @Test
    void while_the_database_is_away_the_machines_word_holds() throws Exception {
        machines.put(N1, List.of(spell("b", 3)));
        CentralLedger away =
                new CentralLedger(Books.file(directory.resolve("own")), new Away("central"), KEPT, () -> NOW);
        assertThat(used(Optional.of(away)).thisWeek(ADA).time(Optional.empty())).isEqualTo(Duration.ofHours(3));
    }

    @Test
    void one_question_to_each_machine_tells_of_every_app_and_of_all_together() throws Exception {
        machines.put(N1, List.of(spell("a", "faithful", 3), spell("b", "counter", 4)));
        UsedTime.Used told = used(Optional.empty()).thisWeek(ADA);
        assertThat(told.time(Optional.of(new AppId("counter")))).isEqualTo(Duration.ofHours(4));
        assertThat(told.time(Optional.of(new AppId("never")))).isZero();
        assertThat(told.time(Optional.empty())).isEqualTo(Duration.ofHours(7));
        assertThat(asked).containsExactly(N1);
    }

    @Test
    void a_machine_that_is_out_of_reach_keeps_nobody_waiting() throws Exception {
        NodeName off = new NodeName("n2");
        states.put(off, OtherNode.State.UNREACHABLE);
        assertThat(used(Optional.empty()).thisWeek(ADA).silent()).containsExactly(off);
        assertThat(asked).containsExactly(N1);
    }
}
