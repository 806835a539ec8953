package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.domain.node.NodeStateFixture.id;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.MeasuredUse.Phase;
import org.junit.jupiter.api.Test;

class ChargePlanTest {
    private static final long MIB = 1L << 20;
    private static final Resources DEMAND = new Resources(50, 1000 * MIB);

    @Test
    void the_margin_ends_at_the_demand_but_real_use_does_not() {
        assertThat(MeasuredUse.withMargin(120 * MIB, DEMAND)).isEqualTo(144 * MIB);
        assertThat(MeasuredUse.withMargin(950 * MIB, DEMAND)).isEqualTo(1000 * MIB);
        assertThat(MeasuredUse.withMargin(3000 * MIB, DEMAND)).isEqualTo(3000 * MIB);
    }

    @Test
    void a_session_that_computes_is_charged_no_more_cpu_than_its_demand() {
        MeasuredUse busy = new MeasuredUse(
                id(1), DEMAND, Guarantees.NONE, MemoryUse.NONE, 0, 2000, Phase.STAYS_AWAKE, Duration.ZERO);
        assertThat(busy.chargeWhileAwake().cpuMillis()).isEqualTo(50);
    }

    @Test
    void only_as_many_sessions_sleep_as_necessary_and_the_longest_idle_first() {
        ChargePlan plan = new ChargePlan(
                List.of(
                        use(1, Phase.MAY_SLEEP, 2),
                        use(2, Phase.MAY_SLEEP, 9),
                        use(3, Phase.MAY_SLEEP, 0),
                        use(4, Phase.STAYS_AWAKE, 60)),
                9000 * MIB);
        assertThat(plan.sessionsToSleep(load(1000, 10))).isEmpty();
        assertThat(plan.sessionsToSleep(load(1050, 10))).containsExactly(id(2));
        assertThat(plan.sessionsToSleep(load(500, 11))).as("for a slot").containsExactly(id(2));
        assertThat(plan.sessionsToSleep(load(5000, 10))).containsExactly(id(2), id(1));
    }

    @Test
    void memory_on_its_way_to_swap_is_still_charged_but_puts_nobody_else_to_sleep() {
        ChargePlan plan =
                new ChargePlan(List.of(use(1, Phase.FALLING_ASLEEP, 3), use(2, Phase.MAY_SLEEP, 2)), 9000 * MIB);
        assertThat(plan.charges()).containsEntry(id(1), new Resources(0, 100 * MIB));
        assertThat(plan.sessionsToSleep(load(1050, 1))).isEmpty();
    }

    @Test
    void idle_sessions_count_as_room_only_as_far_as_swap_can_take_them() {
        List<MeasuredUse> idle = List.of(use(1, Phase.MAY_SLEEP, 2), use(2, Phase.MAY_SLEEP, 3));
        assertThat(new ChargePlan(idle, 0).reclaimable()).isEqualTo(Resources.NONE);
        assertThat(new ChargePlan(idle, 150 * MIB).idleSessions()).isOne();
    }

    @Test
    void a_sleepers_guarantee_stays_in_ram_unless_swap_covers_it() {
        ChargePlan plan = new ChargePlan(List.of(guaranteedSleeper(1), guaranteedSleeper(2)), 1500 * MIB);
        assertThat(plan.charges().values())
                .containsExactlyInAnyOrder(new Resources(0, 10 * MIB), new Resources(0, 1000 * MIB));
    }

    @Test
    void expendable_sleepers_give_way_only_to_a_waiting_request_that_then_fits() {
        ChargePlan plan = new ChargePlan(List.of(guaranteedSleeper(1), guaranteedSleeper(2)), 1500 * MIB);
        List<Resources> waiting = List.of(new Resources(0, 500 * MIB));
        assertThat(plan.sleepersInTheWay(load(1010, 0), List.of(), waiting, _ -> true))
                .containsExactly(id(1));
        assertThat(plan.sleepersInTheWay(load(1010, 0), List.of(), waiting, _ -> false))
                .isEmpty();
        assertThat(plan.sleepersInTheWay(load(1010, 0), List.of(), List.of(), _ -> true))
                .isEmpty();
        assertThat(plan.sleepersInTheWay(load(1900, 1), List.of(), waiting, _ -> true))
                .isEmpty();
    }

    @Test
    void a_granted_start_displaces_sleepers_only_if_that_lets_it_start() {
        ChargePlan plan = new ChargePlan(List.of(guaranteedSleeper(1)), 1500 * MIB);
        Resources small = new Resources(0, 100 * MIB);
        Resources large = new Resources(0, 500 * MIB);
        assertThat(plan.sleepersInTheWay(load(1005, 2), List.of(small), List.of(), _ -> true))
                .containsExactly(id(1));
        assertThat(plan.sleepersInTheWay(load(1000, 2), List.of(small), List.of(), _ -> true))
                .as("the start only waits for its turn")
                .isEmpty();
        assertThat(plan.sleepersInTheWay(load(1505, 3), List.of(large, small), List.of(), _ -> true))
                .as("the start is behind one that cannot fit")
                .isEmpty();
    }

    private static MeasuredUse guaranteedSleeper(int number) {
        return new MeasuredUse(
                id(number),
                DEMAND,
                Guarantees.ALL,
                new MemoryUse(10 * MIB, 90 * MIB),
                0,
                0,
                Phase.ASLEEP,
                Duration.ofHours(number));
    }

    private static MeasuredUse use(int number, Phase phase, int idleMinutes) {
        return new MeasuredUse(
                id(number),
                DEMAND,
                Guarantees.NONE,
                new MemoryUse(100 * MIB, 0),
                120 * MIB,
                0,
                phase,
                Duration.ofMinutes(idleMinutes));
    }

    private static NodeLoad load(long mib, int sessions) {
        return new NodeLoad(
                new Capacity(new Resources(2000, 1000 * MIB), 10, 2), new Resources(0, mib * MIB), sessions, 0, 0);
    }
}
