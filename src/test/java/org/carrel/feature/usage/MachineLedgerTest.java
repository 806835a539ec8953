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
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEffect.Waited;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.SessionObservation;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.api.Sums;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.feature.usage.api.UsageReports.Report;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What rented machines have cost is known to every machine, and outlives whoever wrote it down.
class MachineLedgerTest {
    private static final Instant NOW = FakeAgent.NOW;

    @TempDir
    private Path directory;

    private final Map<NodeName, SessionLedger> ledgers = new ConcurrentHashMap<>();
    private final Set<NodeName> away = ConcurrentHashMap.newKeySet();

    private final Nodes cluster = node -> {
        if (away.contains(node)) throw new IOException("silent");
        SessionLedger ledger = ledgers.get(node);
        return new FakeNode() {
            @Override
            public List<Tally.Line> tally(UsageQuery query) throws IOException {
                return ledger.tally(query);
            }

            @Override
            public MachineFacts machines(Instant from, Instant until, List<Ran> told) throws IOException {
                return ledger.machines(from, until, told);
            }
        };
    };

    private MachineLedger node(String name) {
        NodeName node = new NodeName(name);
        LocalBooks books = new LocalBooks(Books.file(directory.resolve(name)), Duration.ofDays(400), false, () -> NOW);
        SessionPeriods spells = new SessionPeriods(Prices.NONE, user -> Set.of());
        ledgers.put(node, new SessionLedger(books, id -> SessionObservation.NOTHING, spells, NOW, () -> NOW));
        return new MachineLedger(node, books, all(), user -> Set.of());
    }

    private AllLedgers all() {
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
        ViewBoard board = new ViewBoard();
        board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
        return new AllLedgers(board, cluster);
    }

    private static Run run(int slot, int hoursAgo) {
        Instant from = NOW.minus(Duration.ofHours(hoursAgo));
        return new Run(new SlotToken("rstudio", slot, new Generation(1, 1)), from, from.plus(Duration.ofHours(1)));
    }

    @Test
    void the_next_manager_knows_what_the_month_has_cost_though_the_last_one_is_gone() throws Exception {
        MachineLedger first = node("n1");
        MachineLedger second = node("n2");
        Set<Run> entered = new HashSet<>();
        for (int slot = 1; slot <= 5; slot++) {
            entered.add(run(slot, slot + 2));
            first.enter(run(slot, slot + 2), "t3.large", 80_000);
            first.enter(run(slot, slot + 2), "t3.large", 80_000);
        }
        first.enter(run(6, 24 * 40), "t3.large", 80_000); // last month's
        SessionLedger told = ledgers.get(new NodeName("n2"));
        Await.until(
                "the other machine was told",
                () -> told.machines(NOW.minus(Duration.ofDays(60)), NOW, List.of())
                                .runs()
                                .size()
                        == 6);
        away.add(new NodeName("n1"));
        assertThat(second.endedThisMonth("rstudio", NOW)).containsExactlyInAnyOrderElementsOf(entered);
        Report report = all().report(new UsageQuery(
                By.APP, List.of(NOW.minus(Duration.ofDays(1)), NOW), true, Optional.empty(), Optional.empty()));
        assertThat(report.silent()).containsExactly(new NodeName("n1"));
        assertThat(report.lines()).singleElement().satisfies(line -> {
            assertThat(line.sums().time()).isEqualTo(Duration.ofHours(5));
            assertThat(line.sums().drawn().money()).isEqualTo(400_000);
        });
    }

    @Test
    void who_waited_for_a_machine_is_in_the_report_written_or_not_and_in_the_central_one() throws Exception {
        MachineLedger ledger = node("n1");
        node("n2");
        UserId ada = new UserId("ada");
        Instant came = NOW.minus(Duration.ofHours(1));
        ledger.came("rstudio", new Waited(ada, came, came.plusMillis(70_000), true), "t3.large");
        ledger.came("rstudio", new Waited(new UserId("ben"), came, came.plusMillis(5000), false), "t3.large");
        UsageQuery usageQuery = new UsageQuery(
                By.USER, List.of(NOW.minus(Duration.ofDays(1)), NOW), true, Optional.empty(), Optional.empty());
        Sums adas = new Sums(Map.of(), Drawn.NOTHING, 1, 70_000);
        List<Tally.Line> told = List.of(
                new Tally.Line("ada", 0, adas), new Tally.Line("ben", 0, new Sums(Map.of(), Drawn.NOTHING, 0, 5000)));
        assertThat(all().report(usageQuery).lines()).isEqualTo(told);
        ledgers.get(new NodeName("n1")).look(View.EMPTY); // writes
        assertThat(all().report(usageQuery).lines()).isEqualTo(told);
        CentralLedger central = new CentralLedger(
                Books.file(directory.resolve("n1")),
                Books.file(directory.resolve("central")),
                Duration.ofDays(400),
                () -> NOW);
        central.copy();
        assertThat(central.report(usageQuery).lines()).isEqualTo(told);
        assertThat(central.behind()).isZero();
    }

    @Test
    void who_can_t_read_the_own_ledger_must_not_rent() throws Exception {
        MachineLedger ledger = node("n1");
        node("n2");
        Files.writeString(directory.resolve("n1"), "no directory");
        assertThatIOException()
                .isThrownBy(() -> ledger.endedThisMonth("rstudio", NOW))
                .withMessageContaining("this month's cost is unknown");
    }
}
