package org.carrel.feature.pools.simulator;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.tools.simulator.Simulator;

/// Runs pool simulations, and shrinks a failing scenario to as few inputs as possible.
public final class PoolSimulator {
    /// @param time the total simulated time, in microseconds
    /// @param found the first violation
    private record Sum(long pools, long events, long time, Optional<Simulator.Finding> found) {
        static final Sum NONE = new Sum(0, 0, 0, Optional.empty());

        Sum plus(Sum other) {
            return new Sum(pools + other.pools, events + other.events, time + other.time, found.or(other::found));
        }
    }

    private static final int TRACE_LINES = 60;
    /// One in this many scenarios is run twice to check determinism.
    private static final int RERUN_INTERVAL = 50;

    private PoolSimulator() {}

    /// Takes the first seed and the number of seeds as arguments. If a scenario fails, prints the violation and
    /// exits with status 1.
    static void main(String[] args) {
        long first = Long.parseLong(args[0]);
        long seeds = Long.parseLong(args[1]);
        for (long seed = first; seed < first + seeds; seed++) {
            Optional<String> broken = findViolation(seed);
            if (broken.isEmpty()) continue;
            System.out.println("pool seed " + seed + ": " + broken.get());
            System.exit(1);
        }
        System.out.println(seeds + " pools simulated, no violations found");
    }

    /// Returns the violation that this seed's scenario causes, if any.
    public static Optional<String> findViolation(long seed) {
        return run(new PoolSimulation(PoolScenario.of(seed))).map(InvariantViolation::sentence);
    }

    /// Runs a range of seeds and prints a summary.
    /// @return the first violation
    public static Optional<Simulator.Finding> run(long first, int seeds, PrintStream out) {
        long startNanos = System.nanoTime();
        Sum sum = run(LongStream.range(first, first + seeds).mapToObj(PoolScenario::of));
        double seconds = (System.nanoTime() - startNanos) / 1e9;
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

    /// Runs the minimal two-manager scenario, in which two users arrive within 20 seconds, with the given number of
    /// seeds.
    /// @param byTags whether instances are assigned through the engine's tags, as in the legacy pool service
    static Optional<Simulator.Finding> twoUsers(int seeds, boolean byTags) {
        return run(LongStream.rangeClosed(1, seeds).mapToObj(seed -> PoolScenario.ofTwoUsers(seed, byTags)))
                .found();
    }

    private static Sum run(Stream<PoolScenario> scenarios) {
        return scenarios.parallel().map(PoolSimulator::run).reduce(Sum.NONE, Sum::plus);
    }

    private static Sum run(PoolScenario scenario) {
        PoolSimulation world = new PoolSimulation(scenario);
        Optional<InvariantViolation> violation = run(world);
        if (violation.isEmpty() && scenario.seed() % RERUN_INTERVAL == 0) {
            PoolSimulation again = new PoolSimulation(scenario);
            violation = run(again);
            if (violation.isEmpty() && again.fingerprint() != world.fingerprint())
                violation = Optional.of(new InvariantViolation(
                        "P11", "two simulation runs with the same inputs produced different results"));
        }
        return new Sum(1, world.events(), world.scheduler.now(), violation.map(broken -> shrink(scenario, broken)));
    }

    private static Optional<InvariantViolation> run(PoolSimulation world) {
        try {
            world.run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(violation);
        } catch (RuntimeException broken) {
            return Optional.of(new InvariantViolation("bug", broken + " at " + broken.getStackTrace()[0]));
        }
    }

    /// Shrinks the scenario by removing each input that is not needed to violate the same rule.
    private static Simulator.Finding shrink(PoolScenario scenario, InvariantViolation violation) {
        PoolScenario small = scenario;
        for (PoolInput input : scenario.inputs()) {
            List<PoolInput> fewer = new ArrayList<>(small.inputs());
            fewer.remove(input);
            PoolScenario candidate = small.with(fewer);
            if (run(new PoolSimulation(candidate))
                    .filter(found -> found.rule().equals(violation.rule()))
                    .isPresent()) small = candidate;
        }
        List<String> trace = new ArrayList<>();
        Optional<InvariantViolation> last = run(new PoolSimulation(small, trace::add));
        return new Simulator.Finding(
                scenario.seed(),
                last.orElse(violation).sentence(),
                scenario.inputs().size(),
                small.inputs().stream().map(PoolInput::toString).toList(),
                trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
    }
}
