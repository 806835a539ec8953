package org.carrel.tools.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole clusters with everything that goes wrong in them. `-Dcarrel.sim.hours=500` runs for so many simulated hours,
/// `-Dcarrel.sim.first=N` begins at another seed.
public class SimulatorTest {
    private static final long FIRST = Long.getLong("carrel.sim.first", 1);
    private static final int HOURS = Integer.getInteger("carrel.sim.hours", 0);
    public static final int SEEDS = 2_000;

    @Test
    @Tag("slow")
    void what_must_hold_holds_in_two_thousand_clusters() {
        Simulator.Enough enough = HOURS > 0 ? (done, hours) -> hours >= HOURS : (done, hours) -> done >= SEEDS;
        assertThat(Simulate.run(FIRST, Integer.MAX_VALUE, enough, System.out)).isEmpty();
    }

    /// 10498: a click that gave back a late turn was answered nothing for a minute.
    /// 12745: what one gateway reserved was laid to another that knew of the session.
    /// 13756: the tickets of a user who had been served elsewhere kept others from room.
    @ParameterizedTest
    @ValueSource(longs = {10498, 12745, 13756})
    void what_was_broken_once_beyond_those_holds(long seed) {
        new World(Scenarios.of(seed), _ -> {}).run();
    }

    @Test
    void a_scenario_takes_the_same_course_each_time() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        new World(Scenarios.of(7), first::add).run();
        new World(Scenarios.of(7), second::add).run();
        assertThat(first).hasSizeGreaterThan(100).isEqualTo(second);
    }

    @Test
    void clients_of_three_fronts_wait_at_most_twice_as_long_as_in_one_queue() {
        List<Waits.Row> rows = Waits.table(1);
        System.out.println(Waits.HEAD);
        rows.forEach(System.out::println);
        assertThat(rows).allSatisfy(row -> assertThat(row.ratio()).isLessThanOrEqualTo(2));
    }

    @Test
    void in_a_burst_no_machine_is_over_committed_and_none_much_fuller_than_the_others() {
        List<Burst.Row> rows = Burst.table(5);
        System.out.println(Burst.HEAD);
        rows.forEach(System.out::println);
        assertThat(rows.getFirst().overCommits()).isZero();
        assertThat(rows.getFirst().imbalance()).isLessThanOrEqualTo(1.10);
        assertThat(rows.get(2).imbalance())
                .as("by gossip")
                .isGreaterThan(rows.getFirst().imbalance());
    }

    @Test
    void no_more_clusters_run_than_were_asked_for() {
        assertThat(Simulator.run(FIRST, 1, (_, _) -> false).scenarios()).isEqualTo(1);
    }
}
