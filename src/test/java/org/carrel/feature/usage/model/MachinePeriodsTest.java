package org.carrel.feature.usage.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.junit.jupiter.api.Test;

class MachinePeriodsTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final SlotToken TOKEN = new SlotToken("rstudio", 7, new Generation(41, 3));
    private static final Model MODEL = new Model("t3.large", 60_000);

    private static UsagePeriod seen(int from, int until, Use use, String owner) {
        return new UsagePeriod(
                new UsagePeriod.Subject(TOKEN.text(), true),
                NOON.plusSeconds(60L * from),
                NOON.plusSeconds(60L * until),
                use,
                Owner.parse(owner),
                Set.of(),
                new AppId("rstudio"),
                "t3.large",
                "",
                new Drawn(0, 0, (until - from) * 1000L));
    }

    private static Ran ran(int from, int until) {
        return new Ran(new Run(TOKEN, NOON.plusSeconds(60L * from), NOON.plusSeconds(60L * until)), MODEL);
    }

    /// Two managers saw the same machine, one of them late, and both looked before and after it ran.
    @Test
    void a_machine_that_ended_costs_what_its_engine_says_whoever_saw_it() {
        MachineFacts one = new MachineFacts(
                List.of(
                        seen(-1, 3, Use.BOOTING, "_app.rstudio"),
                        seen(3, 20, Use.WARM, "_app.rstudio"),
                        seen(20, 50, Use.USED, "ada")),
                List.of(ran(0, 60)),
                List.of());
        MachineFacts other = new MachineFacts(
                List.of(seen(5, 22, Use.WARM, "_app.rstudio"), seen(22, 65, Use.USED, "ada")),
                List.of(ran(0, 60)),
                List.of());
        List<UsagePeriod> settled = one.and(other).settled();
        assertThat(settled.stream()
                        .mapToLong(period -> period.length().toMinutes())
                        .sum())
                .isEqualTo(60);
        assertThat(settled.stream().mapToLong(period -> period.drawn().money()).sum())
                .isEqualTo(60_000);
        assertThat(settled.stream()
                        .filter(period -> period.use() == Use.USED)
                        .mapToLong(period -> period.length().toMinutes())
                        .sum())
                .isEqualTo(40);
    }

    /// As a manager that has just begun hears of ada's machine: hers for 2 h, and unused for 58 min of the 60 it may
    /// be.
    private static Slot idle() {
        PoolRules rules = new PoolRules(
                "rstudio",
                10,
                0,
                0,
                PoolRules.Binding.BY_CLAIM,
                List.of(),
                PoolRules.Pace.DEFAULT,
                PoolRules.Cost.NONE,
                new IdlePolicy(Optional.of(Duration.ofHours(1)), Duration.ofMinutes(5), Optional.empty()),
                EngineGuarantees.EC2);
        RentedMachine rentedMachine = new RentedMachine(
                TOKEN,
                RentedMachine.Standing.RUNNING,
                NOON,
                Optional.empty(),
                new RentedMachine.Notes(true, Optional.empty()),
                false);
        UseSignals use = new UseSignals(Duration.ofHours(2), Duration.ofMinutes(58), 0, false, 0);
        return PoolState.beginning(rules, 1, List.of())
                .on(new PoolEvent.Listed(List.of(rentedMachine), NOON), NOON)
                .next()
                .on(new PoolEvent.Answered(TOKEN, new Ownership.Held(new UserId("ada")), use), NOON)
                .next()
                .slots()
                .stream()
                .filter(slot -> slot.number() == TOKEN.slot())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void a_machine_that_a_new_manager_finds_idle_was_used_until_then() {
        Optional<UsagePeriod> first = MachinePeriods.look(Optional.empty(), idle(), MODEL, user -> Set.of(), NOON);
        Optional<UsagePeriod> next = MachinePeriods.look(first, idle(), MODEL, user -> Set.of(), NOON.plusSeconds(5));
        assertThat(List.of(first.orElseThrow(), next.orElseThrow()))
                .extracting(period -> period.use() + " " + period.from())
                .containsExactly("USED " + NOON.minus(Duration.ofHours(2)), "IDLE " + NOON.plusSeconds(5));
    }

    private static PoolArrival came(String user, int from, int until, boolean given) {
        return new PoolArrival(
                new AppId("rstudio"),
                new UserId(user),
                Set.of(),
                "t3.large",
                NOON.plusSeconds(from),
                NOON.plusSeconds(until),
                given);
    }

    /// The machine boots for ada alone, and both are told of: its boot, and her wait for it.
    @Test
    void who_waited_for_machines_is_told_by_arrivals_alone_also_where_two_managers_were_asked() {
        MachineFacts facts = new MachineFacts(
                List.of(seen(0, 2, Use.BOOTING, "ada"), seen(2, 20, Use.USED, "ada")),
                List.of(),
                List.of(
                        came("ada", 10, 120, true),
                        came("ada", 0, 119, true),
                        came("ben", 30, 90, false),
                        came("ada", 1200, 1203, true)));
        UsageQuery usageQuery =
                new UsageQuery(By.APP, List.of(NOON, NOON.plusSeconds(3600)), true, Optional.empty(), Optional.empty());
        Tally tally = new Tally(usageQuery);
        tally.add(facts);
        assertThat(tally.lines()).singleElement().satisfies(line -> {
            assertThat(line.sums().starts()).isEqualTo(2);
            assertThat(line.sums().waitedMillis()).isEqualTo((120 + 60 + 3) * 1000);
            assertThat(line.sums().time()).isEqualTo(Duration.ofMinutes(20));
        });
    }

    @Test
    void a_run_that_nobody_looked_at_was_its_boot() {
        assertThat(new MachineFacts(List.of(), List.of(ran(0, 4)), List.of()).settled())
                .singleElement()
                .satisfies(period -> {
                    assertThat(period.use()).isEqualTo(Use.BOOTING);
                    assertThat(period.drawn().money()).isEqualTo(4000);
                });
    }

    @Test
    void two_runs_of_one_machine_leave_the_night_between_them_out() {
        List<UsagePeriod> settled = new MachineFacts(
                        List.of(seen(0, 10, Use.WARM, "_app.rstudio"), seen(600, 610, Use.USED, "ada")),
                        List.of(ran(0, 10), ran(600, 615)),
                        List.of())
                .settled();
        assertThat(settled).extracting(period -> period.length().toMinutes()).containsExactly(10L, 15L);
    }
}
