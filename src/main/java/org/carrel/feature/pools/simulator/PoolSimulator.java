package org.carrel.feature.pools.simulator;

import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;
import org.carrel.base.simulation.SimulationFinding;
import org.carrel.base.simulation.SimulationReport;

/// Runs pool scenarios with consecutive seeds.
public final class PoolSimulator {
    private PoolSimulator() {}

    /// Prints a summary, and returns the first violation.
    public static Optional<SimulationFinding> run(long first, int seeds, PrintStream out) {
        long startNanos = System.nanoTime();
        SimulationReport sum =
                SimulationReport.ofSeeds(first, seeds, seed -> SimulationReport.of(PoolScenario.of(seed)));
        sum.print("pools", first, String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - startNanos) / 1e9), out);
        return sum.found();
    }
}
