package org.carrel.tools.simulator.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the state simulator. A violation is printed with its seed and its history. To reproduce a violation, run
/// `./carrel test --long simulate-state sim.first=SEED sim.histories=1`.
@Tag("slow")
public class StateSimulatorTest {
    /// The number of seeds that run by default. The seeds of the planted bugs must be in this range.
    public static final int SEEDS = 100;

    @Test
    void the_first_histories_have_no_violation() throws IOException {
        simulate(1, SEEDS);
    }

    @Test
    @LongScenario("simulate-state")
    void ten_thousand_histories_have_no_violation() throws IOException {
        int histories = Integer.getInteger("carrel.sim.histories", 10_000);
        long first = Long.getLong("carrel.sim.first", 1);
        simulate(first, histories);
        System.out.println(histories + " histories from seed " + first + " have no violation");
    }

    @Test
    void a_seed_always_gives_the_same_history() throws IOException {
        try (StateSimulator simulator = new StateSimulator()) {
            for (long seed = 1; seed <= 8; seed++)
                assertThat(simulator.run(seed).history())
                        .hasSizeGreaterThan(10)
                        .isEqualTo(simulator.run(seed).history());
        }
    }

    private static void simulate(long first, int histories) throws IOException {
        try (StateSimulator simulator = new StateSimulator()) {
            for (long seed = first; seed < first + histories; seed++) {
                StateSimulator.Result result = simulator.run(seed);
                assertThat(result.violation()).withFailMessage(result::toString).isEmpty();
            }
        }
    }
}
