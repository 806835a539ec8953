package org.carrel.feature.pools.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.carrel.base.simulation.SimulationFinding;
import org.carrel.base.simulation.SimulationReport;
import org.carrel.support.tier.DeterministicSearch;
import org.carrel.tools.simulator.SimulatorTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulates pools with two concurrent managers on an unreliable cloud provider. Use `-Dcarrel.sim.pools=20000` to set
/// the number of scenarios and `-Dcarrel.sim.first=N` to set the first seed.
@Tag("slow")
class PoolSimulatorTest {
    private static final long FIRST = Long.getLong("carrel.sim.first", 1);
    private static final int SEEDS = Integer.getInteger("carrel.sim.pools", SimulatorTest.SEEDS);

    @Test
    void the_invariants_hold_in_two_thousand_simulated_pools() throws Exception {
        DeterministicSearch.named("pools", SEEDS, PoolSimulator.class)
                .runIfChanged(() ->
                        assertThat(PoolSimulator.run(FIRST, SEEDS, System.out)).isEmpty());
    }

    /// The legacy service tagged a machine with the user's name and read the tag back to confirm the claim. Tags
    /// have no compare-and-set and reads can be stale, so two managers can each read their own user's name.
    @Test
    void claiming_by_tags_can_assign_one_machine_to_two_users() {
        Optional<SimulationFinding> found = twoUsers(40, true);
        System.out.println(found.map(SimulationFinding::toString).orElse("nothing broken"));
        assertThat(found)
                .hasValueSatisfying(finding -> assertThat(finding.violation()).startsWith("given: "));
        assertThat(twoUsers(40, false)).as("the same by the agents inside").isEmpty();
    }

    @Test
    void a_scheduled_class_gets_warm_machines_and_the_plan_gives_the_reason() {
        List<ClassroomPoolBenchmark.Row> rows = ClassroomPoolBenchmark.table(1);
        System.out.println(ClassroomPoolBenchmark.TABLE_HEADER);
        rows.forEach(System.out::println);
        ClassroomPoolBenchmark.Row expected = rows.getFirst();
        assertThat(expected.warm()).isGreaterThanOrEqualTo(0.97);
        assertThat(expected.overhead()).isLessThan(0.8);
        assertThat(expected.before())
                .isEqualTo("60 kept warm because 60 users are expected for Statistics 1, starting in 59 s (60 ready)");
        assertThat(rows.get(1).warm()).as("three always free").isLessThan(0.2);
    }

    private static Optional<SimulationFinding> twoUsers(int seeds, boolean byTags) {
        return SimulationReport.ofSeeds(1, seeds, seed -> SimulationReport.of(PoolScenario.ofTwoUsers(seed, byTags)))
                .found();
    }
}
