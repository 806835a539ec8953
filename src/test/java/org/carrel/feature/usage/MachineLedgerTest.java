package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.api.UsageReports.Report;
import org.carrel.feature.usage.api.UsageSums;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the cost of cloud instances is replicated to every node and survives the loss of the node that
/// recorded it.
class MachineLedgerTest {
    private static final Instant NOW = FakeAgent.NOW;

    @TempDir
    private Path directory;

    private final Map<NodeName, SessionLedger> ledgers = new ConcurrentHashMap<>();
    private final Set<NodeName> unreachable = ConcurrentHashMap.newKeySet();

    private final Nodes cluster = node -> {
        if (unreachable.contains(node)) throw new IOException("silent");
        SessionLedger ledger = ledgers.get(node);
        return new FakeNode() {
            @Override
            public List<UsageLine> tally(UsageQuery query) throws IOException {
                return ledger.tally(query);
            }

            @Override
            public MachineUsageRecords machines(Instant from, Instant until, List<FinishedRun> expected)
                    throws IOException {
                return ledger.machines(from, until, expected);
            }
        };
    };

    private MachineLedger node(String name) {
        NodeName node = new NodeName(name);
        LocalLedger store =
                new LocalLedger(LedgerStore.file(directory.resolve(name)), Duration.ofDays(400), false, () -> NOW);
        SessionPeriods spells = new SessionPeriods(Prices.NONE, user -> Set.of());
        ledgers.put(node, new SessionLedger(store, id -> SessionObservation.NOTHING, spells, NOW, () -> NOW));
        return new MachineLedger(node, store, all(), user -> Set.of());
    }

    private ClusterLedger all() {
        Map<NodeName, OtherNode> others = new HashMap<>();
        for (String name : List.of("n1", "n2"))
            others.put(
                    new NodeName(name),
                    new OtherNode(
                            new NodeId("000000000000000" + name.charAt(1)),
                            new NodeName(name),
                            new Candidate("127.0.0.1", 1).toString(),
                            OtherNode.State.UP,
                            Optional.empty(),
                            Optional.empty()));
        ViewPublisher board = new ViewPublisher();
        board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
        return new ClusterLedger(board, cluster);
    }

    private static MachineRun run(int slot, int hoursAgo) {
        Instant from = NOW.minus(Duration.ofHours(hoursAgo));
        return new MachineRun(
                new SlotToken("rstudio", slot, new Generation(1, 1)), from, from.plus(Duration.ofHours(1)));
    }

    @Test
    void the_next_pool_manager_knows_the_monthly_cost_after_the_previous_one_is_lost() throws Exception {
        MachineLedger first = node("n1");
        MachineLedger second = node("n2");
        Set<MachineRun> entered = new HashSet<>();
        for (int slot = 1; slot <= 5; slot++) {
            entered.add(run(slot, slot + 2));
            first.recordRun(run(slot, slot + 2), "t3.large", 80_000);
            first.recordRun(run(slot, slot + 2), "t3.large", 80_000);
        }
        first.recordRun(run(6, 24 * 40), "t3.large", 80_000); // This run belongs to the previous month.
        SessionLedger secondLedger = ledgers.get(new NodeName("n2"));
        Await.until(
                "the other machine was told",
                () -> secondLedger
                                .machines(NOW.minus(Duration.ofDays(60)), NOW, List.of())
                                .runs()
                                .size()
                        == 6);
        unreachable.add(new NodeName("n1"));
        assertThat(second.endedThisMonth("rstudio", NOW)).containsExactlyInAnyOrderElementsOf(entered);
        Report report = all().report(new UsageQuery(
                GroupBy.APP, List.of(NOW.minus(Duration.ofDays(1)), NOW), true, Optional.empty(), Optional.empty()));
        assertThat(report.unreachable()).containsExactly(new NodeName("n1"));
        assertThat(report.lines()).singleElement().satisfies(line -> {
            assertThat(line.sums().time()).isEqualTo(Duration.ofHours(5));
            assertThat(line.sums().drawn().money()).isEqualTo(400_000);
        });
    }

    @Test
    void wait_times_are_reported_before_and_after_a_flush_and_by_the_central_ledger() throws Exception {
        MachineLedger ledger = node("n1");
        node("n2");
        UserId ada = new UserId("ada");
        Instant came = NOW.minus(Duration.ofHours(1));
        ledger.recordWait("rstudio", ada, came, came.plusMillis(70_000), true, "t3.large");
        ledger.recordWait("rstudio", new UserId("ben"), came, came.plusMillis(5000), false, "t3.large");
        UsageQuery usageQuery = new UsageQuery(
                GroupBy.USER, List.of(NOW.minus(Duration.ofDays(1)), NOW), true, Optional.empty(), Optional.empty());
        UsageSums adas = new UsageSums(Map.of(), ResourceConsumption.NOTHING, 1, 70_000);
        List<UsageLine> expected = List.of(
                new UsageLine("ada", 0, adas),
                new UsageLine("ben", 0, new UsageSums(Map.of(), ResourceConsumption.NOTHING, 0, 5000)));
        assertThat(all().report(usageQuery).lines()).isEqualTo(expected);
        ledgers.get(new NodeName("n1")).update(View.EMPTY); // This call flushes the ledger.
        assertThat(all().report(usageQuery).lines()).isEqualTo(expected);
        CentralLedger central = new CentralLedger(
                LedgerStore.file(directory.resolve("n1")),
                LedgerStore.file(directory.resolve("central")),
                Duration.ofDays(400),
                () -> NOW);
        central.copy();
        assertThat(central.report(usageQuery).lines()).isEqualTo(expected);
        assertThat(central.backlog()).isZero();
    }

    @Test
    void the_monthly_cost_query_fails_if_the_local_ledger_is_unreadable() throws Exception {
        MachineLedger ledger = node("n1");
        node("n2");
        Files.writeString(directory.resolve("n1"), "no directory");
        assertThatIOException()
                .isThrownBy(() -> ledger.endedThisMonth("rstudio", NOW))
                .withMessageContaining("this month's cost is unknown");
    }
}
