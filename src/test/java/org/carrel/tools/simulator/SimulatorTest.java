package org.carrel.tools.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates whole clusters with injected faults. Use `-Dcarrel.sim.hours=500` to set the number of simulated hours and
/// `-Dcarrel.sim.first=N` to set the first seed.
public class SimulatorTest {
    private static final long FIRST = Long.getLong("carrel.sim.first", 1);
    private static final int HOURS = Integer.getInteger("carrel.sim.hours", 0);
    public static final int SEEDS = 2_000;

    @Test
    @Tag("slow")
    void the_invariants_hold_in_two_thousand_simulated_clusters() {
        Simulator.StopCondition enough = HOURS > 0 ? (done, hours) -> hours >= HOURS : (done, hours) -> done >= SEEDS;
        assertThat(Simulate.run(FIRST, Integer.MAX_VALUE, enough, System.out)).isEmpty();
    }

    /// Runs seeds outside the default range that once found bugs.
    ///
    /// With 10498, a start request that released a key lock granted too late got no response for a minute. With
    /// 12745, one gateway's reservation was attributed to another gateway that knew of the session. With 13756, the
    /// tickets of a user who had been served elsewhere blocked other users from free capacity.
    @ParameterizedTest
    @ValueSource(longs = {10498, 12745, 13756})
    void seeds_that_once_found_bugs_now_pass(long seed) {
        new ClusterSimulation(ScenarioGenerator.of(seed), _ -> {}).run();
    }

    @Test
    void a_scenario_is_deterministic() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        new ClusterSimulation(ScenarioGenerator.of(7), first::add).run();
        new ClusterSimulation(ScenarioGenerator.of(7), second::add).run();
        assertThat(first).hasSizeGreaterThan(100).isEqualTo(second);
    }

    @Test
    void clients_of_three_fronts_wait_at_most_twice_as_long_as_in_one_queue() {
        List<FrontWaitBenchmark.Row> rows = FrontWaitBenchmark.table(1);
        System.out.println(FrontWaitBenchmark.TABLE_HEADER);
        rows.forEach(System.out::println);
        assertThat(rows).allSatisfy(row -> assertThat(row.ratio()).isLessThanOrEqualTo(2));
    }

    @Test
    void in_a_burst_no_machine_is_over_committed_and_none_much_fuller_than_the_others() {
        List<PlacementBurstBenchmark.Row> rows = PlacementBurstBenchmark.table(5);
        System.out.println(PlacementBurstBenchmark.TABLE_HEADER);
        rows.forEach(System.out::println);
        assertThat(rows.getFirst().overCommits()).isZero();
        assertThat(rows.getFirst().imbalance()).isLessThanOrEqualTo(1.10);
        assertThat(rows.get(2).imbalance())
                .as("by gossip")
                .isGreaterThan(rows.getFirst().imbalance());
    }

    @Test
    void runs_no_more_scenarios_than_requested() {
        assertThat(Simulator.run(FIRST, 1, (_, _) -> false).scenarios()).isEqualTo(1);
    }
}
