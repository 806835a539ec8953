package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.api.UsageSums;
import org.carrel.feature.usage.model.UsageAggregator;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Postgres;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the ledger with the launchers' own records and with the cloud bill, over simulated months with restarts,
/// crashes and power failures.
@Tag("slow")
class LedgerMonthTest {
    private static final int MONTHS = Integer.getInteger("carrel.months", 1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final UsageQuery MONTH = new UsageQuery(
            GroupBy.USER,
            List.of(SimulatedMonth.FROM, SimulatedMonth.UNTIL),
            false,
            Optional.empty(),
            Optional.empty());

    private static final UsageQuery RENTED = new UsageQuery(
            GroupBy.APP, List.of(SimulatedMonth.FROM, SimulatedMonth.UNTIL), true, Optional.empty(), Optional.empty());

    @TempDir
    private static Path directory;

    /// @param recorded each user's session time according to the launchers
    private record Month(SimulatedMonth simulated, Map<String, Duration> recorded) {}

    private static final List<Month> months = new ArrayList<>();

    @BeforeAll
    static void simulateMonths() throws Exception {
        for (int seed = 1; seed <= MONTHS; seed++) {
            SimulatedMonth month = new SimulatedMonth(seed, directory.resolve("month" + seed));
            month.run();
            months.add(new Month(month, recorded(month)));
        }
    }

    /// Checks each session against the ledger and returns the total time per user. A session whose end was not
    /// observed counts only until it was last seen running.
    private static Map<String, Duration> recorded(SimulatedMonth month) throws Exception {
        Map<String, Duration> recorded = new HashMap<>();
        for (SimulatedNode node : month.nodes) {
            Map<String, Duration> spells = timePerSession(node);
            for (SimulatedNode.Process process : node.processes.values()) {
                Instant gone = process.gone.orElse(SimulatedMonth.UNTIL);
                Duration ran = Duration.between(process.started, gone);
                Duration reported = spells.getOrDefault(process.session.id().value(), Duration.ZERO);
                if (process.unseen.isPresent()) {
                    Duration seen = Duration.between(process.started, process.unseen.get());
                    assertThat(reported)
                            .as("%s, of whose end nobody knows", process.session.id())
                            .isBetween(
                                    seen.minus(SessionLedger.WRITE_INTERVAL),
                                    (seen.compareTo(ran) < 0 ? seen : ran).plus(SECOND));
                    ran = reported;
                }
                assertThat(reported.minus(ran).abs())
                        .as("%s ran %s and has %s", process.session.id(), ran, reported)
                        .isLessThanOrEqualTo(SECOND);
                recorded.merge(process.session.owner().value(), ran, Duration::plus);
            }
        }
        return recorded;
    }

    private static Map<String, Duration> timePerSession(SimulatedNode node) throws Exception {
        Map<String, Duration> spells = new HashMap<>();
        new LedgerReader(node.database()).readPeriods(MONTH, usagePeriod -> {
            if (usagePeriod.use() != UsageCategory.WAITING)
                spells.merge(usagePeriod.subject().name(), usagePeriod.length(), Duration::plus);
        });
        return spells;
    }

    @Test
    void the_sum_of_the_node_ledgers_is_accurate_to_the_second() throws Exception {
        for (Month month : months) {
            assertThat(month.simulated().crashes + month.simulated().powerFailures)
                    .isGreaterThan(50);
            UsageAggregator all = new UsageAggregator(MONTH);
            for (SimulatedNode node : month.simulated().nodes)
                all.add(node.ledger().tally(MONTH));
            assertMatches(all.lines(), month.recorded());
            assertMatches(month.simulated().pool.ledgers().report(RENTED).lines(), month.simulated().pool);
        }
    }

    /// The database server stops in the middle of the test, and many rows are copied twice in a different order.
    @Test
    @Needs(Thing.POSTGRES)
    void the_central_database_is_accurate_to_the_second() throws Exception {
        try (Postgres postgres = Postgres.open()) {
            for (Month month : months) {
                LedgerStore server = LedgerStore.server(postgres.url(), Postgres.USER, Postgres.PASSWORD);
                List<SimulatedNode> nodes = month.simulated().nodes;
                CentralLedger reports = central(nodes.getFirst(), server);
                assertThat(reports.tryCopy()).isTrue();
                postgres.stop();
                CentralLedger late = central(nodes.getLast(), server);
                assertThat(late.tryCopy()).isFalse();
                assertThat(late.problem())
                        .hasValueSatisfying(why -> assertThat(why)
                                .contains("could not write to the ledger database")
                                .contains(late.backlog() + " rows are waiting on this node"));
                postgres.startAgain();
                for (SimulatedNode node : nodes) central(node, server).copy();
                assertThat(late.tryCopy()).isTrue();
                assertThat(late.problem()).isEmpty();
                for (SimulatedNode node : nodes) copyAgainShuffled(node, server);
                assertMatches(reports.report(MONTH).lines(), month.recorded());
                assertMatches(reports.report(RENTED).lines(), month.simulated().pool);
                assertThat(reports.report(RENTED).lines())
                        .as("what they were for meanwhile, too")
                        .isEqualTo(
                                month.simulated().pool.ledgers().report(RENTED).lines());
                try (Connection all = server.open();
                        Statement statement = all.createStatement()) {
                    for (String table : List.of("spell", "run", "arrival")) statement.execute("delete from " + table);
                }
            }
        }
    }

    private static CentralLedger central(SimulatedNode node, LedgerStore server) {
        return new CentralLedger(node.database(), server, Duration.ofDays(400), () -> SimulatedMonth.UNTIL);
    }

    private static void copyAgainShuffled(SimulatedNode node, LedgerStore server) throws Exception {
        List<UsagePeriod> spells = new ArrayList<>();
        new LedgerReader(node.database()).readPeriods(MONTH, spells::add);
        Collections.shuffle(spells, new Random(1));
        try (Connection to = server.open()) {
            new PeriodTable(to).write(spells, 0);
            new PeriodTable(to)
                    .write(spells.stream().map(LedgerMonthTest::earlier).toList(), 0);
        }
    }

    /// Returns the period as it would have been written while it was still in progress.
    private static UsagePeriod earlier(UsagePeriod usagePeriod) {
        return new UsagePeriod(
                usagePeriod.subject(),
                usagePeriod.from(),
                usagePeriod.from().plus(usagePeriod.length().dividedBy(2)),
                usagePeriod.use(),
                usagePeriod.owner(),
                usagePeriod.groups(),
                usagePeriod.app(),
                usagePeriod.place(),
                usagePeriod.launcher(),
                usagePeriod.drawn());
    }

    private static void assertMatches(List<UsageLine> lines, Map<String, Duration> recorded) {
        Map<String, Duration> written = new HashMap<>();
        for (UsageLine line : lines) written.merge(line.name(), running(line.sums()), Duration::plus);
        assertThat(written.keySet()).isEqualTo(recorded.keySet());
        recorded.forEach(
                (user, time) -> assertThat(written.get(user).minus(time).abs())
                        .as("all of %s", user)
                        .isLessThanOrEqualTo(SECOND));
    }

    /// Asserts that the report matches the simulated cloud provider's bill.
    private static void assertMatches(List<UsageLine> lines, SimulatedPool pool) {
        assertThat(pool.isAllOff()).isTrue();
        assertThat(pool.runs).isGreaterThan(100);
        assertThat(lines).singleElement().satisfies(line -> {
            assertThat(line.sums().time()).isEqualTo(pool.billed);
            double money = SimulatedPool.HOUR_COST * (pool.billed.toMillis() / 3.6e6);
            assertThat((double) line.sums().drawn().money())
                    .as("but for rounding each spell")
                    .isCloseTo(money, within(1000.0));
            assertThat(line.sums().starts())
                    .as("but for who came in the last seconds before a crash")
                    .isCloseTo(pool.served, within(2));
        });
    }

    /// Returns the session time without the time in the queue, which a launcher does not see.
    private static Duration running(UsageSums sums) {
        return sums.time().minus(sums.time(UsageCategory.WAITING));
    }
}
