package org.carrel.feature.fronts.simulator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;

/// Compares how long clients wait for a service replica in two designs: several independent TCP fronts that share the
/// replicas, and one ideal central queue.
///
/// Utilization is 85%. Connection durations are exponentially distributed, with a mean of 200 ms. Messages take up to
/// 0.5 ms each way.
public final class FrontWaitBenchmark {
    private static final int CLIENTS = 20_000;
    private static final double LOAD = 0.85;
    private static final long MEAN_DURATION = 200_000;
    private static final long NO_TIMEOUT = 3_600_000_000L;

    /// @param oursP99 the 99th percentile of the waiting time at Carrel's TCP fronts, in milliseconds, averaged
    ///     over all runs
    /// @param centralP99 the same statistic for an ideal central queue
    public record Row(int fronts, int replicas, int seats, double oursP99, double centralP99) {
        public double ratio() {
            return oursP99 / centralP99;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "| %6d | %6d | %5d | %8.0f ms | %10.0f ms | %5.2f |",
                    fronts,
                    replicas,
                    seats,
                    oursP99,
                    centralP99,
                    ratio());
        }
    }

    public static final String TABLE_HEADER =
            "| fronts | copies | seats | wait p99    | central queue | ratio |\n|---|---|---|---|---|---|";

    private FrontWaitBenchmark() {}

    /// @param runs the number of runs over which each row is averaged
    public static List<Row> table(int runs) {
        return List.of(
                row(3, 3, 4, runs), row(3, 3, 10, runs), row(3, 10, 8, runs), row(8, 10, 8, runs), row(3, 30, 4, runs));
    }

    private static Row row(int fronts, int replicas, int seats, int runs) {
        double ours = 0;
        double central = 0;
        for (int seed = 1; seed <= runs; seed++) {
            FrontScenario scenario = new FrontScenario(
                    seed,
                    fronts,
                    replicas,
                    seats,
                    LOAD,
                    MEAN_DURATION,
                    CLIENTS,
                    NO_TIMEOUT,
                    10_000,
                    0,
                    0,
                    500,
                    List.of());
            FrontSimulation world = new FrontSimulation(scenario);
            world.run();
            ours += p99(world.waits()) / runs;
            central += p99(central(world.clients(), replicas * seats)) / runs;
        }
        return new Row(fronts, replicas, seats, ours / 1000, central / 1000);
    }

    /// Computes each client's waiting time in a central first-come, first-served queue. A wait lasts until the
    /// replica has sent its protocol greeting.
    private static List<Long> central(List<SimulatedFront.Client> clients, int seats) {
        PriorityQueue<Long> free = new PriorityQueue<>(Collections.nCopies(seats, 0L));
        List<Long> waits = new ArrayList<>();
        for (SimulatedFront.Client client : clients) {
            long greeted = Math.max(client.came(), free.remove()) + SimulatedFront.GREETING_DELAY;
            waits.add(greeted - client.came());
            free.add(greeted + client.work());
        }
        return waits;
    }

    private static double p99(List<Long> waits) {
        List<Long> sorted = waits.stream().sorted().toList();
        return sorted.get(sorted.size() * 99 / 100);
    }
}
