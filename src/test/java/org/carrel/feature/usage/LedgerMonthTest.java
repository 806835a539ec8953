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
import org.carrel.feature.usage.api.Sums;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.feature.usage.model.Use;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Postgres;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The ledger against the launchers' own record and the bill of rented machines, over months of restarts, crashes and
/// power cuts.
class LedgerMonthTest {
    private static final int MONTHS = Integer.getInteger("carrel.months", 1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final UsageQuery MONTH = new UsageQuery(
            By.USER, List.of(SimulatedMonth.FROM, SimulatedMonth.UNTIL), false, Optional.empty(), Optional.empty());

    private static final UsageQuery RENTED = new UsageQuery(
            By.APP, List.of(SimulatedMonth.FROM, SimulatedMonth.UNTIL), true, Optional.empty(), Optional.empty());

    @TempDir
    private static Path directory;

    /// @param recorded by the launchers, for each user
    private record Month(SimulatedMonth simulated, Map<String, Duration> recorded) {}

    private static final List<Month> months = new ArrayList<>();

    @BeforeAll
    static void live() throws Exception {
        for (int seed = 1; seed <= MONTHS; seed++) {
            SimulatedMonth month = new SimulatedMonth(seed, directory.resolve("month" + seed));
            month.run();
            months.add(new Month(month, recorded(month)));
        }
    }

    /// Each session for itself; what nobody saw the end of is believed to have run for as long as it was seen.
    private static Map<String, Duration> recorded(SimulatedMonth month) throws Exception {
        Map<String, Duration> recorded = new HashMap<>();
        for (SimulatedNode node : month.nodes) {
            Map<String, Duration> spells = spells(node);
            for (SimulatedNode.Process process : node.processes.values()) {
                Instant gone = process.gone.orElse(SimulatedMonth.UNTIL);
                Duration ran = Duration.between(process.started, gone);
                Duration told = spells.getOrDefault(process.session.id().value(), Duration.ZERO);
                if (process.unseen.isPresent()) {
                    Duration seen = Duration.between(process.started, process.unseen.get());
                    assertThat(told)
                            .as("%s, of whose end nobody knows", process.session.id())
                            .isBetween(
                                    seen.minus(SessionLedger.WRITE_EVERY),
                                    (seen.compareTo(ran) < 0 ? seen : ran).plus(SECOND));
                    ran = told;
                }
                assertThat(told.minus(ran).abs())
                        .as("%s ran %s and has %s", process.session.id(), ran, told)
                        .isLessThanOrEqualTo(SECOND);
                recorded.merge(process.session.owner().value(), ran, Duration::plus);
            }
        }
        return recorded;
    }

    private static Map<String, Duration> spells(SimulatedNode node) throws Exception {
        Map<String, Duration> spells = new HashMap<>();
        new Reading(node.books()).spells(MONTH, usagePeriod -> {
            if (usagePeriod.use() != Use.WAITING)
                spells.merge(usagePeriod.subject().name(), usagePeriod.length(), Duration::plus);
        });
        return spells;
    }

    @Test
    void the_machines_ledgers_together_agree_to_the_second() throws Exception {
        for (Month month : months) {
            assertThat(month.simulated().crashes + month.simulated().deaths).isGreaterThan(50);
            Tally all = new Tally(MONTH);
            for (SimulatedNode node : month.simulated().nodes)
                all.add(node.ledger().tally(MONTH));
            agrees(all.lines(), month.recorded());
            agrees(month.simulated().pool.ledgers().report(RENTED).lines(), month.simulated().pool);
        }
    }

    /// The server goes in the middle, and much is copied twice, in another order.
    @Test
    @Needs(Thing.POSTGRES)
    void one_database_for_all_agrees_to_the_second() throws Exception {
        try (Postgres postgres = Postgres.open()) {
            for (Month month : months) {
                Books server = Books.server(postgres.url(), Postgres.USER, Postgres.PASSWORD);
                List<SimulatedNode> nodes = month.simulated().nodes;
                CentralLedger reports = central(nodes.getFirst(), server);
                assertThat(reports.attempt()).isTrue();
                postgres.stop();
                CentralLedger late = central(nodes.getLast(), server);
                assertThat(late.attempt()).isFalse();
                assertThat(late.trouble())
                        .hasValueSatisfying(why -> assertThat(why)
                                .contains("could not write to the ledger database")
                                .contains(late.behind() + " rows are waiting on this node"));
                postgres.startAgain();
                for (SimulatedNode node : nodes) central(node, server).copy();
                assertThat(late.attempt()).isTrue();
                assertThat(late.trouble()).isEmpty();
                for (SimulatedNode node : nodes) again(node, server);
                agrees(reports.report(MONTH).lines(), month.recorded());
                agrees(reports.report(RENTED).lines(), month.simulated().pool);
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

    private static CentralLedger central(SimulatedNode node, Books server) {
        return new CentralLedger(node.books(), server, Duration.ofDays(400), () -> SimulatedMonth.UNTIL);
    }

    private static void again(SimulatedNode node, Books server) throws Exception {
        List<UsagePeriod> spells = new ArrayList<>();
        new Reading(node.books()).spells(MONTH, spells::add);
        Collections.shuffle(spells, new Random(1));
        try (Connection to = server.open()) {
            new PeriodTable(to).write(spells, 0);
            new PeriodTable(to)
                    .write(spells.stream().map(LedgerMonthTest::earlier).toList(), 0);
        }
    }

    /// As it was written while it went on.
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

    private static void agrees(List<Tally.Line> lines, Map<String, Duration> recorded) {
        Map<String, Duration> written = new HashMap<>();
        for (Tally.Line line : lines) written.merge(line.name(), running(line.sums()), Duration::plus);
        assertThat(written.keySet()).isEqualTo(recorded.keySet());
        recorded.forEach(
                (user, time) -> assertThat(written.get(user).minus(time).abs())
                        .as("all of %s", user)
                        .isLessThanOrEqualTo(SECOND));
    }

    /// With the engine's bill.
    private static void agrees(List<Tally.Line> lines, SimulatedPool pool) {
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

    /// What a launcher knows of: not the time in line.
    private static Duration running(Sums sums) {
        return sums.time().minus(sums.time(Use.WAITING));
    }
}
