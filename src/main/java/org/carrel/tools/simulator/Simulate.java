package org.carrel.tools.simulator;

import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;

/// Runs the cluster simulator and prints its results. It is used by `carrel simulate` and by the check with
/// deliberately injected bugs, which needs only this package and `domain`.
public final class Simulate {
    private static final double PROGRESS_INTERVAL_HOURS = 50;

    private Simulate() {}

    /// Takes the first seed and the number of seeds as arguments. If a scenario fails, prints the violation and
    /// exits with status 1.
    static void main(String[] args) {
        long first = Long.parseLong(args[0]);
        long seeds = Long.parseLong(args[1]);
        for (long seed = first; seed < first + seeds; seed++) {
            Optional<String> broken = Simulator.findViolation(seed);
            if (broken.isEmpty()) continue;
            System.out.println("seed " + seed + ": " + broken.get());
            System.exit(1);
        }
        System.out.println(seeds + " clusters simulated, no violations found");
    }

    /// Runs the simulation, printing the progress periodically and a summary at the end.
    /// @param maxClusters the maximum number of clusters to simulate
    /// @return the violation that was found, if any
    public static Optional<Simulator.Finding> run(
            long first, int maxClusters, Simulator.StopCondition enough, PrintStream out) {
        long startNanos = System.nanoTime();
        double[] lastReported = {0};
        Simulator.Report report = Simulator.run(first, maxClusters, (clusters, hours) -> {
            if (hours >= lastReported[0] + PROGRESS_INTERVAL_HOURS) {
                lastReported[0] = hours;
                out.printf(Locale.ROOT, "%d clusters, %.1f simulated hours so far%n", clusters, hours);
            }
            return enough.isReached(clusters, hours);
        });
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        out.printf(
                Locale.ROOT,
                "%d clusters (seeds %d to %d), %.1f simulated hours, %d steps in"
                        + " %.1f s (%.0f times faster than real time), violations: %d%n",
                report.scenarios(),
                first,
                first + report.scenarios() - 1,
                report.hours(),
                report.events(),
                seconds,
                report.hours() * 3600 / seconds,
                report.found().isPresent() ? 1 : 0);
        report.found().ifPresent(out::println);
        return report.found();
    }
}
