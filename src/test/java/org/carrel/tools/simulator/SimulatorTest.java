package org.carrel.tools.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.simulation.SimulationFinding;
import org.carrel.base.simulation.SimulationProvider;
import org.carrel.feature.fronts.simulator.FrontScenario;
import org.carrel.main.Features;
import org.carrel.support.tier.DeterministicSearch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates whole clusters with injected faults. Use `-Dcarrel.sim.hours=500` to set the number of simulated hours and
/// `-Dcarrel.sim.first=N` to set the first seed.
@Tag("slow")
public class SimulatorTest {
    private static final long FIRST = Long.getLong("carrel.sim.first", 1);
    private static final int HOURS = Integer.getInteger("carrel.sim.hours", 0);
    public static final int SEEDS = 2_000;

    private final Simulator simulator = new Simulator(Features.ALL.implementing(SimulationProvider.class));

    @Test
    void the_invariants_hold_in_two_thousand_simulated_clusters() throws Exception {
        DeterministicSearch.named("clusters", SEEDS, Simulator.class, FrontScenario.class)
                .runIfChanged(() -> assertThat(
                                simulator.run(FIRST, SEEDS, HOURS, System.out).found())
                        .isEmpty());
    }

    /// Runs seeds outside the default range that once found bugs.
    ///
    /// With 10498, a start request that released a key lock granted too late got no response for a minute. With
    /// 12745, one gateway's reservation was attributed to another gateway that knew of the session. With 13756, the
    /// tickets of a user who had been served elsewhere blocked other users from free capacity.
    @ParameterizedTest
    @ValueSource(longs = {10498, 12745, 13756})
    void seeds_that_once_found_bugs_now_pass(long seed) {
        new ClusterSimulation(ScenarioGenerator.of(seed)).tracedTo(_ -> {}).run();
    }

    @Test
    void a_scenario_is_deterministic() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        new ClusterSimulation(ScenarioGenerator.of(7)).tracedTo(first::add).run();
        new ClusterSimulation(ScenarioGenerator.of(7)).tracedTo(second::add).run();
        assertThat(first).hasSizeGreaterThan(100).isEqualTo(second);
    }

    @Test
    void a_violation_in_a_feature_fails_the_run() {
        SimulationFinding finding = new SimulationFinding(2, "P12: too many connections", 0, List.of(), List.of());
        SimulationProvider feature = new SimulationProvider() {
            @Override
            public Optional<SimulationFinding> simulateWithCluster(long seed) {
                return Optional.of(finding).filter(it -> it.seed() == seed);
            }

            @Override
            public void printBenchmark(PrintStream out) {}
        };
        assertThat(new Simulator(List.of(feature)).run(1, 2, 0, System.out).found())
                .contains(finding);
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
        assertThat(simulator.run(FIRST, 1, 0, System.out).scenarios()).isEqualTo(1);
    }
}
