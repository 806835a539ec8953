package org.carrel.feature.usage.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.junit.jupiter.api.Test;

class MachinePeriodsTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final SlotToken TOKEN = new SlotToken("rstudio", 7, new Generation(41, 3));
    private static final Model MODEL = new Model("t3.large", 60_000);

    private static UsagePeriod period(int from, int until, UsageCategory use, String owner) {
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
                new ResourceConsumption(0, 0, (until - from) * 1000L));
    }

    private static FinishedRun ran(int from, int until) {
        return new FinishedRun(
                new MachineRun(TOKEN, NOON.plusSeconds(60L * from), NOON.plusSeconds(60L * until)), MODEL);
    }

    /// Two pool managers observed the same machine, one of them with a delay. Their observations extend beyond both
    /// ends of the actual run.
    @Test
    void an_ended_machine_is_charged_for_the_run_time_that_the_provider_reports() {
        MachineUsageRecords one = new MachineUsageRecords(
                List.of(
                        period(-1, 3, UsageCategory.BOOTING, "_app.rstudio"),
                        period(3, 20, UsageCategory.WARM, "_app.rstudio"),
                        period(20, 50, UsageCategory.USED, "ada")),
                List.of(ran(0, 60)),
                List.of());
        MachineUsageRecords other = new MachineUsageRecords(
                List.of(period(5, 22, UsageCategory.WARM, "_app.rstudio"), period(22, 65, UsageCategory.USED, "ada")),
                List.of(ran(0, 60)),
                List.of());
        List<UsagePeriod> settled = one.merge(other).reconciledPeriods();
        assertThat(settled.stream()
                        .mapToLong(period -> period.length().toMinutes())
                        .sum())
                .isEqualTo(60);
        assertThat(settled.stream().mapToLong(period -> period.drawn().money()).sum())
                .isEqualTo(60_000);
        assertThat(settled.stream()
                        .filter(period -> period.use() == UsageCategory.USED)
                        .mapToLong(period -> period.length().toMinutes())
                        .sum())
                .isEqualTo(40);
    }

    /// Returns Ada's slot as a newly started pool manager sees it. The machine has been assigned for 2 hours and
    /// idle for 58 minutes, with an idle timeout of 60 minutes.
    private static Slot idleSlot() {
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
                RentedMachine.Status.RUNNING,
                NOON,
                Optional.empty(),
                new RentedMachine.Notes(true, Optional.empty()),
                false);
        ActivitySignals use = new ActivitySignals(Duration.ofHours(2), Duration.ofMinutes(58), 0, false, 0);
        return PoolState.initial(rules, 1, List.of())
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
        Optional<UsagePeriod> first =
                MachinePeriods.observe(Optional.empty(), idleSlot().observation(), MODEL, user -> Set.of(), NOON);
        Optional<UsagePeriod> next =
                MachinePeriods.observe(first, idleSlot().observation(), MODEL, user -> Set.of(), NOON.plusSeconds(5));
        assertThat(List.of(first.orElseThrow(), next.orElseThrow()))
                .extracting(period -> period.use() + " " + period.from())
                .containsExactly("USED " + NOON.minus(Duration.ofHours(2)), "IDLE " + NOON.plusSeconds(5));
    }

    private static PoolArrival arrival(String user, int from, int until, boolean given) {
        return new PoolArrival(
                new AppId("rstudio"),
                new UserId(user),
                Set.of(),
                "t3.large",
                NOON.plusSeconds(from),
                NOON.plusSeconds(until),
                given);
    }

    /// The machine boots only for Ada. Both the boot and her wait are recorded, but the wait must count only once.
    @Test
    void waiting_time_comes_only_from_arrivals_and_counts_once_across_managers() {
        MachineUsageRecords facts = new MachineUsageRecords(
                List.of(period(0, 2, UsageCategory.BOOTING, "ada"), period(2, 20, UsageCategory.USED, "ada")),
                List.of(),
                List.of(
                        arrival("ada", 10, 120, true),
                        arrival("ada", 0, 119, true),
                        arrival("ben", 30, 90, false),
                        arrival("ada", 1200, 1203, true)));
        UsageQuery usageQuery = new UsageQuery(
                GroupBy.APP, List.of(NOON, NOON.plusSeconds(3600)), true, Optional.empty(), Optional.empty());
        UsageAggregator tally = new UsageAggregator(usageQuery);
        tally.add(facts);
        assertThat(tally.lines()).singleElement().satisfies(line -> {
            assertThat(line.sums().starts()).isEqualTo(2);
            assertThat(line.sums().waitedMillis()).isEqualTo((120 + 60 + 3) * 1000);
            assertThat(line.sums().time()).isEqualTo(Duration.ofMinutes(20));
        });
    }

    @Test
    void an_unobserved_run_counts_as_booting() {
        assertThat(new MachineUsageRecords(List.of(), List.of(ran(0, 4)), List.of()).reconciledPeriods())
                .singleElement()
                .satisfies(period -> {
                    assertThat(period.use()).isEqualTo(UsageCategory.BOOTING);
                    assertThat(period.drawn().money()).isEqualTo(4000);
                });
    }

    @Test
    void the_time_between_two_runs_of_a_machine_is_not_counted() {
        List<UsagePeriod> settled = new MachineUsageRecords(
                        List.of(
                                period(0, 10, UsageCategory.WARM, "_app.rstudio"),
                                period(600, 610, UsageCategory.USED, "ada")),
                        List.of(ran(0, 10), ran(600, 615)),
                        List.of())
                .reconciledPeriods();
        assertThat(settled).extracting(period -> period.length().toMinutes()).containsExactly(10L, 15L);
    }
}
