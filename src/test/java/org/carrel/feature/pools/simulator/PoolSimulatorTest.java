package org.carrel.feature.pools.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.carrel.tools.simulator.Simulator;
import org.carrel.tools.simulator.SimulatorTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Pools of an outside engine with all its faults, two managers at once. `-Dcarrel.sim.pools=20000` runs so many,
/// `-Dcarrel.sim.first=N` begins at another seed.
class PoolSimulatorTest {
    private static final long FIRST = Long.getLong("carrel.sim.first", 1);
    private static final int SEEDS = Integer.getInteger("carrel.sim.pools", SimulatorTest.SEEDS);

    @Test
    @Tag("slow")
    void what_must_hold_holds_in_two_thousand_pools() {
        assertThat(PoolSimulator.run(FIRST, SEEDS, System.out)).isEmpty();
    }

    /// The older service wrote a user's name on a machine, and read it again to be sure. Tags have no compare-and-set,
    /// and are read late: two managers each read their own user's name.
    @Test
    void by_the_engines_tags_one_machine_is_given_to_two_users() {
        Optional<Simulator.Finding> found = PoolSimulator.twoUsers(40, true);
        System.out.println(found.map(Simulator.Finding::toString).orElse("nothing broken"));
        assertThat(found)
                .hasValueSatisfying(finding -> assertThat(finding.violation()).startsWith("given: "));
        assertThat(PoolSimulator.twoUsers(40, false))
                .as("the same by the agents inside")
                .isEmpty();
    }

    @Test
    void a_class_in_the_calendar_finds_warm_machines_and_the_page_says_why() {
        List<Classroom.Row> rows = Classroom.table(1);
        System.out.println(Classroom.HEAD);
        rows.forEach(System.out::println);
        Classroom.Row expected = rows.getFirst();
        assertThat(expected.warm()).isGreaterThanOrEqualTo(0.97);
        assertThat(expected.overhead()).isLessThan(0.8);
        assertThat(expected.before())
                .isEqualTo("60 kept warm because 60 users are expected for Statistics 1, starting in 59 s (60 ready)");
        assertThat(rows.get(1).warm()).as("three always free").isLessThan(0.2);
    }
}
