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
import org.carrel.cluster.Nodes;
import org.carrel.cluster.WaitingNodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.UsageAggregator;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.session.UsedTime;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.TestJoins;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that weekly quotas count all known usage, whether it is stored on a node or in the central database.
class WeeklyUsageTest {
    private static final Instant NOW = FakeAgent.NOW;
    private static final NodeName N1 = new NodeName("n1");
    private static final UserId ADA = new UserId("ada");
    private static final Duration RETENTION = Duration.ofDays(400);

    @TempDir
    private Path directory;

    private final Map<NodeName, List<UsagePeriod>> machines = new ConcurrentHashMap<>();

    private final Map<NodeName, OtherNode.State> states = new ConcurrentHashMap<>(Map.of(N1, OtherNode.State.UP));
    private final Queue<NodeName> asked = new ConcurrentLinkedQueue<>();
    private final TestJoins joins = new TestJoins();

    private final Nodes cluster = node -> new FakeNode() {
        @Override
        public List<UsageLine> tally(UsageQuery query) {
            asked.add(node);
            UsageAggregator tally = new UsageAggregator(query);
            machines.getOrDefault(node, List.of()).forEach(tally::add);
            return tally.lines();
        }

        @Override
        public MachineUsageRecords machines(Instant from, Instant until, List<FinishedRun> usage) {
            return MachineUsageRecords.NOTHING;
        }
    };

    private WeeklyUsage used(Optional<CentralLedger> central) {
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
        ViewPublisher board = new ViewPublisher();
        board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
        Nodes waiting = new WaitingNodes(cluster, board::current, joins.joinWait(board::current, () -> NOW));
        return new WeeklyUsage(
                new ClusterLedger(board, waiting), central, () -> NOW, ZoneOffset.UTC, Duration.ofMinutes(2));
    }

    private static UsagePeriod period(String session, int hours) {
        return period(session, "faithful", hours);
    }

    private static UsagePeriod period(String session, String app, int hours) {
        return new UsagePeriod(
                new UsagePeriod.Subject(session, false),
                NOW.minus(Duration.ofHours(hours)),
                NOW,
                UsageCategory.USED,
                ADA,
                Set.of(),
                new AppId(app),
                "n1",
                "process",
                ResourceConsumption.NOTHING);
    }

    /// Returns a central ledger that contains one period from a node that no longer exists.
    private CentralLedger central(UsagePeriod copied) throws Exception {
        LedgerStore own = LedgerStore.file(directory.resolve("gone"));
        try (LocalLedger store = new LocalLedger(own, RETENTION, true, () -> NOW)) {
            store.put(List.of(copied));
            store.flush();
        }
        CentralLedger central =
                new CentralLedger(own, LedgerStore.file(directory.resolve("central")), RETENTION, () -> NOW);
        central.copy();
        return central;
    }

    @Test
    void a_quota_check_does_not_wait_for_a_joining_node() throws Exception {
        joins.connections.put(new NodeId("0000000000000009"), Duration.ZERO);
        joins.afterWait(joins.connections::clear);
        used(Optional.empty()).thisWeek(ADA);
        assertThat(joins.hasWaited()).isFalse();
    }

    @Test
    void usage_on_a_removed_node_is_counted_from_the_central_database() throws Exception {
        WeeklyUsage used = used(Optional.of(central(period("a", 20))));
        machines.put(N1, List.of(period("b", 3)));
        assertThat(used.thisWeek(ADA).time(Optional.empty())).isEqualTo(Duration.ofHours(20));
        machines.put(N1, List.of(period("a", 21)));
        assertThat(used.thisWeek(ADA).time(Optional.empty()))
                .as("what isn't copied yet")
                .isEqualTo(Duration.ofHours(21));
    }

    private record UnavailableDatabase(String name) implements LedgerStore {
        @Override
        public Connection open() throws SQLException {
            throw new SQLException("refused");
        }
    }

    @Test
    void uses_the_node_ledgers_while_the_central_database_is_unavailable() throws Exception {
        machines.put(N1, List.of(period("b", 3)));
        CentralLedger away = new CentralLedger(
                LedgerStore.file(directory.resolve("own")), new UnavailableDatabase("central"), RETENTION, () -> NOW);
        assertThat(used(Optional.of(away)).thisWeek(ADA).time(Optional.empty())).isEqualTo(Duration.ofHours(3));
    }

    @Test
    void one_query_per_node_returns_the_usage_per_app_and_in_total() throws Exception {
        machines.put(N1, List.of(period("a", "faithful", 3), period("b", "counter", 4)));
        UsedTime.Used usage = used(Optional.empty()).thisWeek(ADA);
        assertThat(usage.time(Optional.of(new AppId("counter")))).isEqualTo(Duration.ofHours(4));
        assertThat(usage.time(Optional.of(new AppId("never")))).isZero();
        assertThat(usage.time(Optional.empty())).isEqualTo(Duration.ofHours(7));
        assertThat(asked).containsExactly(N1);
    }

    @Test
    void does_not_wait_for_an_unreachable_node() throws Exception {
        NodeName off = new NodeName("n2");
        states.put(off, OtherNode.State.UNREACHABLE);
        assertThat(used(Optional.empty()).thisWeek(ADA).unreachable()).containsExactly(off);
        assertThat(asked).containsExactly(N1);
    }
}
