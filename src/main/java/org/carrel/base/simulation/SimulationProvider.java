package org.carrel.base.simulation;

import java.io.PrintStream;
import java.util.Optional;

/// The simulations that a feature adds to `carrel simulate`. The feature's `Feature` class implements this interface.
/// A running node never calls these methods, so it does not load the simulations.
public interface SimulationProvider {
    /// Simulates the feature once for each simulated cluster. The two simulations share only the seed.
    default Optional<SimulationFinding> simulateWithCluster(long seed) {
        return Optional.empty();
    }

    /// Runs a series of the feature's own scenarios after the clusters, and prints a summary.
    default Optional<SimulationFinding> simulateSeries(long firstSeed, int seeds, PrintStream out) {
        return Optional.empty();
    }

    /// Prints the feature's table for `--table`.
    void printBenchmark(PrintStream out);
}
