package org.carrel.tools.simulator;

import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.base.simulation.SimulationFinding;
import org.carrel.base.simulation.SimulationProvider;
import org.carrel.base.simulation.SimulationReport;

/// Runs cluster scenarios with consecutive seeds, together with the features' simulations for the same seeds.
record Simulator(List<SimulationProvider> providers) {
    /// The number of scenarios between checks of the simulated time.
    private static final int BATCH = 50;
    private static final double PROGRESS_INTERVAL_HOURS = 50;

    /// Runs scenarios until one fails or enough have passed, and prints the progress and a summary.
    /// @param hours the time to simulate, or 0 to simulate the given number of clusters instead
    SimulationReport run(long first, int clusters, double hours, PrintStream out) {
        long startNanos = System.nanoTime();
        int max = hours > 0 ? Integer.MAX_VALUE : clusters;
        double reportedHours = 0;
        SimulationReport sum = SimulationReport.NONE;
        while (sum.found().isEmpty() && sum.scenarios() < max) {
            if (sum.hours() >= reportedHours + PROGRESS_INTERVAL_HOURS) {
                reportedHours = sum.hours();
                out.printf(Locale.ROOT, "%d clusters, %.1f simulated hours so far%n", sum.scenarios(), sum.hours());
            }
            if (hours > 0 && sum.hours() >= hours) break;
            long count = Math.min(BATCH, max - sum.scenarios());
            sum = sum.plus(SimulationReport.ofSeeds(first + sum.scenarios(), count, this::runSeed));
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        String elapsed = String.format(
                Locale.ROOT, "%.1f s (%.0f times faster than real time)", seconds, sum.hours() * 3600 / seconds);
        sum.print("clusters", first, elapsed, out);
        return sum;
    }

    private SimulationReport runSeed(long seed) {
        SimulationReport cluster = SimulationReport.of(ScenarioGenerator.of(seed));
        Optional<SimulationFinding> found = cluster.found();
        for (SimulationProvider provider : providers) found = found.or(() -> provider.simulateWithCluster(seed));
        return new SimulationReport(1, cluster.steps(), cluster.micros(), found);
    }
}
