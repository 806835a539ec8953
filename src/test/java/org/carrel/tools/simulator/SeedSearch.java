package org.carrel.tools.simulator;

import java.util.Optional;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.base.simulation.SimulationScenario;
import org.carrel.cluster.claim.ClaimScenario;
import org.carrel.feature.fronts.simulator.FrontScenario;
import org.carrel.feature.pools.simulator.PoolScenario;

/// Finds the first seed that detects a planted bug. `src/test/sim/mutants/run` compiles this class without any library.
public final class SeedSearch {
    private SeedSearch() {}

    /// Takes `cluster`, `pool` or `claim`, and the number of seeds. Exits with status 1 if a scenario fails.
    static void main(String[] args) {
        long seeds = Long.parseLong(args[1]);
        for (long seed = 1; seed <= seeds; seed++) {
            Optional<String> violation = switch (args[0]) {
                case "pool" -> Pool.brokenBy(seed);
                case "claim" -> ClaimScenario.brokenBy(seed);
                default -> Cluster.brokenBy(seed);
            };
            if (violation.isEmpty()) continue;
            System.out.println(
                    (args[0].equals("cluster") ? "seed " : args[0] + " seed ") + seed + ": " + violation.get());
            System.exit(1);
        }
        System.out.println(seeds + " " + args[0] + "s simulated, no violations found");
    }

    /// Simulates a cluster and its fronts. `PlantedBug` calls `brokenBy` by reflection.
    public interface Cluster {
        static Optional<String> brokenBy(long seed) {
            return violation(ScenarioGenerator.of(seed)).or(() -> violation(FrontScenario.of(seed)));
        }
    }

    /// Simulates a pool. `PlantedBug` calls `brokenBy` by reflection.
    public interface Pool {
        static Optional<String> brokenBy(long seed) {
            return violation(PoolScenario.of(seed));
        }
    }

    private static Optional<String> violation(SimulationScenario scenario) {
        return scenario.newSimulation().findViolation().map(InvariantViolation::sentence);
    }
}
