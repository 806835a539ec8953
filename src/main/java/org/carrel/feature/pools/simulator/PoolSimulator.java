package org.carrel.feature.pools.simulator;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.carrel.base.simulation.Violation;
import org.carrel.tools.simulator.Simulator;

/// Runs pools of machines of an outside engine, and makes a failing scenario as small as it can.
public final class PoolSimulator {
    /// @param time  microseconds that passed in them
    /// @param found the first in which something didn't hold
    private record Sum(long pools, long events, long time, Optional<Simulator.Finding> found) {
        static final Sum NONE = new Sum(0, 0, 0, Optional.empty());

        Sum plus(Sum other) {
            return new Sum(pools + other.pools, events + other.events, time + other.time, found.or(other::found));
        }
    }

    private static final int TRACE_LINES = 60;
    /// Every so many scenarios one is run again.
    private static final int AGAIN = 50;

    private PoolSimulator() {}

    /// `main(first seed, number of seeds)`: says what the first broken scenario broke, and exits with 1 when there is
    /// one.
    static void main(String[] args) {
        long first = Long.parseLong(args[0]);
        long seeds = Long.parseLong(args[1]);
        for (long seed = first; seed < first + seeds; seed++) {
            Optional<String> broken = brokenBy(seed);
            if (broken.isEmpty()) continue;
            System.out.println("pool seed " + seed + ": " + broken.get());
            System.exit(1);
        }
        System.out.println(seeds + " pools simulated, no violations found");
    }

    /// What the scenario of this seed breaks.
    public static Optional<String> brokenBy(long seed) {
        return run(new PoolWorld(PoolScenario.of(seed))).map(Violation::sentence);
    }

    /// Runs so many seeds and says what came out.
    /// @return the first thing that was found
    public static Optional<Simulator.Finding> run(long first, int seeds, PrintStream out) {
        long began = System.nanoTime();
        Sum sum = run(LongStream.range(first, first + seeds).mapToObj(PoolScenario::of));
        double seconds = (System.nanoTime() - began) / 1e9;
        out.printf(
                Locale.ROOT,
                "%d pools (seeds %d to %d), %.1f simulated hours, %d steps in %.1f s, violations: %d%n",
                sum.pools(),
                first,
                first + seeds - 1,
                sum.time() / 3.6e9,
                sum.events(),
                seconds,
                sum.found().isPresent() ? 1 : 0);
        sum.found().ifPresent(out::println);
        return sum.found();
    }

    /// Runs the smallest story there is of two managers, with so many seeds: two users come within 20 s.
    /// @param byTags machines are given away by the engine's tags, as the older service did
    static Optional<Simulator.Finding> twoUsers(int seeds, boolean byTags) {
        return run(LongStream.rangeClosed(1, seeds).mapToObj(seed -> PoolScenario.ofTwoUsers(seed, byTags)))
                .found();
    }

    private static Sum run(Stream<PoolScenario> scenarios) {
        return scenarios.parallel().map(PoolSimulator::run).reduce(Sum.NONE, Sum::plus);
    }

    private static Sum run(PoolScenario scenario) {
        PoolWorld world = new PoolWorld(scenario);
        Optional<Violation> violation = run(world);
        if (violation.isEmpty() && scenario.seed() % AGAIN == 0) {
            PoolWorld again = new PoolWorld(scenario);
            violation = run(again);
            if (violation.isEmpty() && again.fingerprint() != world.fingerprint())
                violation = Optional.of(
                        new Violation("P11", "two simulation runs with the same inputs produced different results"));
        }
        return new Sum(1, world.events(), world.agenda.now(), violation.map(broken -> finding(scenario, broken)));
    }

    private static Optional<Violation> run(PoolWorld world) {
        try {
            world.run();
            return Optional.empty();
        } catch (Violation violation) {
            return Optional.of(violation);
        } catch (RuntimeException broken) {
            return Optional.of(new Violation("bug", broken + " at " + broken.getStackTrace()[0]));
        }
    }

    /// Takes out one input after the other, as long as the same rule is broken.
    private static Simulator.Finding finding(PoolScenario scenario, Violation violation) {
        PoolScenario small = scenario;
        for (PoolInput input : scenario.inputs()) {
            List<PoolInput> fewer = new ArrayList<>(small.inputs());
            fewer.remove(input);
            PoolScenario candidate = small.with(fewer);
            if (run(new PoolWorld(candidate))
                    .filter(found -> found.rule().equals(violation.rule()))
                    .isPresent()) small = candidate;
        }
        List<String> trace = new ArrayList<>();
        Optional<Violation> last = run(new PoolWorld(small, trace::add));
        return new Simulator.Finding(
                scenario.seed(),
                last.orElse(violation).sentence(),
                scenario.inputs().size(),
                small.inputs().stream().map(PoolInput::toString).toList(),
                trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
    }
}
