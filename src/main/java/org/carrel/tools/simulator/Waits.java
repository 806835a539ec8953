package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.PriorityQueue;

/// How long clients of a service wait for a connection when several fronts lead to the same copies and none knows what
/// the others do, beside one queue for all in which nobody waits while a seat is free. All seats are 85 % busy, the
/// connections last 200 ms on average (exponential), and messages take up to 0.5 ms each way.
public final class Waits {
    private static final int CLIENTS = 20_000;
    private static final double LOAD = 0.85;
    private static final long SERVICE = 200_000;
    private static final long FOR_EVER = 3_600_000_000L;

    /// @param oursP99    milliseconds, of the mean of all runs
    /// @param centralP99 of the same clients in one queue
    public record Row(int fronts, int copies, int seats, double oursP99, double centralP99) {
        public double ratio() {
            return oursP99 / centralP99;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "| %6d | %6d | %5d | %8.0f ms | %10.0f ms | %5.2f |",
                    fronts,
                    copies,
                    seats,
                    oursP99,
                    centralP99,
                    ratio());
        }
    }

    public static final String HEAD =
            "| fronts | copies | seats | wait p99    | central queue | ratio |\n|---|---|---|---|---|---|";

    private Waits() {}

    /// @param runs of which each row is the mean
    public static List<Row> table(int runs) {
        return List.of(
                row(3, 3, 4, runs), row(3, 3, 10, runs), row(3, 10, 8, runs), row(8, 10, 8, runs), row(3, 30, 4, runs));
    }

    private static Row row(int fronts, int copies, int seats, int runs) {
        double ours = 0;
        double central = 0;
        for (int seed = 1; seed <= runs; seed++) {
            FrontScenario scenario = new FrontScenario(
                    seed, fronts, copies, seats, LOAD, SERVICE, CLIENTS, FOR_EVER, 10_000, 0, 0, 500, List.of());
            FrontWorld world = new FrontWorld(scenario, Optional.empty());
            ours += p99(world.run()) / runs;
            central += p99(central(world.clients(), copies * seats)) / runs;
        }
        return new Row(fronts, copies, seats, ours / 1000, central / 1000);
    }

    /// First come, first served, by whichever seat is free first; the greeting takes its time there, too.
    private static List<Long> central(List<SimulatedFront.Client> clients, int seats) {
        PriorityQueue<Long> free = new PriorityQueue<>(Collections.nCopies(seats, 0L));
        List<Long> waits = new ArrayList<>();
        for (SimulatedFront.Client client : clients) {
            long greeted = Math.max(client.came(), free.remove()) + SimulatedFront.GREETING;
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
