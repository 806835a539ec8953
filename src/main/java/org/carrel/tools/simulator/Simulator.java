package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.carrel.base.simulation.InvariantViolation;

/// Runs cluster scenarios, and shrinks a failing scenario to as few inputs as possible.
public final class Simulator {
    /// @param events the total number of steps
    /// @param clusterTime the total simulated time, in microseconds
    /// @param found the first violation
    public record Report(long scenarios, long events, long clusterTime, Optional<Finding> found) {
        static final Report NONE = new Report(0, 0, 0, Optional.empty());

        public double hours() {
            return clusterTime / 3.6e9;
        }

        Report plus(Report other) {
            return new Report(
                    scenarios + other.scenarios,
                    events + other.events,
                    clusterTime + other.clusterTime,
                    found.or(other::found));
        }
    }

    /// A violation and the inputs that reproduce it.
    /// @param inputs the number of inputs in the original scenario
    /// @param minimalInputs the inputs that remain after shrinking
    /// @param trace the last steps of the shrunk scenario
    public record Finding(long seed, String violation, int inputs, List<String> minimalInputs, List<String> trace) {
        @Override
        public String toString() {
            return "seed " + seed + ": " + violation + "\n" + minimalInputs.size() + " of " + inputs
                    + " inputs are enough to reproduce the violation:\n  " + String.join("\n  ", minimalInputs)
                    + "\nlast lines of the trace:\n  " + String.join("\n  ", trace);
        }
    }

    private static final int TRACE_LINES = 60;
    private static final int SHRINK_RUNS = 400;
    /// The number of scenarios between checks of the stop condition.
    private static final int BATCH = 50;
    /// One in this many scenarios is run twice to check determinism.
    private static final int RERUN_INTERVAL = 50;

    private Simulator() {}

    /// Runs scenarios with consecutive seeds from `first`, until the stop condition is met or a violation is found.
    public static Report run(long first, StopCondition stopCondition) {
        return run(first, Integer.MAX_VALUE, stopCondition);
    }

    /// @param maxScenarios the maximum number of scenarios
    public static Report run(long first, int maxScenarios, StopCondition stopCondition) {
        Report sum = Report.NONE;
        while (sum.found().isEmpty()
                && sum.scenarios() < maxScenarios
                && !stopCondition.isReached(sum.scenarios(), sum.hours()))
            sum = sum.plus(LongStream.range(
                            first + sum.scenarios(), first + Math.min(maxScenarios, sum.scenarios() + BATCH))
                    .parallel()
                    .mapToObj(Simulator::run)
                    .reduce(Report.NONE, Report::plus));
        return sum;
    }

    /// Returns the violation that this seed's scenario causes, if any.
    public static Optional<String> findViolation(long seed) {
        return run(new ClusterSimulation(ScenarioGenerator.of(seed)))
                .or(() -> run(fronts(seed, Optional.empty())))
                .map(InvariantViolation::sentence);
    }

    private static Report run(long seed) {
        Scenario scenario = ScenarioGenerator.of(seed);
        ClusterSimulation world = new ClusterSimulation(scenario);
        Optional<InvariantViolation> violation = run(world);
        if (violation.isEmpty() && seed % RERUN_INTERVAL == 0) violation = runAgain(scenario, world);
        return new Report(
                1,
                world.events(),
                world.scheduler.now(),
                violation.map(broken -> finding(scenario, broken)).or(() -> findFrontViolation(seed)));
    }

    /// Creates the front simulation that accompanies each cluster scenario. The two share only the seed.
    private static FrontSimulation fronts(long seed, Optional<Consumer<String>> trace) {
        return new FrontSimulation(FrontScenario.of(seed), trace);
    }

    private static Optional<Finding> findFrontViolation(long seed) {
        FrontSimulation world = fronts(seed, Optional.empty());
        Optional<InvariantViolation> violation = run(world);
        if (violation.isEmpty() && seed % RERUN_INTERVAL == 0) {
            FrontSimulation again = fronts(seed, Optional.empty());
            violation = run(again);
            if (again.fingerprint() != world.fingerprint())
                violation = Optional.of(new InvariantViolation(
                        "P11", "two simulation runs with the same clients produced different results"));
        }
        return violation.map(broken -> {
            List<String> trace = new ArrayList<>();
            run(fronts(seed, Optional.of(trace::add)));
            List<String> faults = FrontScenario.of(seed).faults().stream()
                    .map(FrontScenario.Fault::toString)
                    .toList();
            return new Finding(seed, broken.sentence(), faults.size(), faults, tail(trace));
        });
    }

    /// Decides when enough scenarios have been run.
    public interface StopCondition {
        boolean isReached(long scenarios, double hours);
    }

    private static Optional<InvariantViolation> run(ClusterSimulation world) {
        return run(world::run);
    }

    private static Optional<InvariantViolation> run(FrontSimulation world) {
        return run(world::run);
    }

    private static Optional<InvariantViolation> run(Runnable world) {
        try {
            world.run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(violation);
        } catch (RuntimeException broken) {
            return Optional.of(new InvariantViolation("bug", broken + " at " + broken.getStackTrace()[0]));
        }
    }

    private static Optional<InvariantViolation> runAgain(Scenario scenario, ClusterSimulation before) {
        ClusterSimulation again = new ClusterSimulation(scenario);
        Optional<InvariantViolation> violation = run(again);
        if (violation.isPresent() || again.fingerprint() == before.fingerprint()) return violation;
        return Optional.of(
                new InvariantViolation("P11", "two simulation runs with the same inputs produced different results"));
    }

    private static Finding finding(Scenario scenario, InvariantViolation violation) {
        Scenario small = shrink(scenario, violation.rule());
        List<String> trace = new ArrayList<>();
        Optional<InvariantViolation> last = run(new ClusterSimulation(small, trace::add));
        return new Finding(
                scenario.seed(),
                last.map(InvariantViolation::sentence).orElse(violation.sentence()),
                scenario.inputs().size(),
                small.inputs().stream().map(ClusterInput::toString).toList(),
                tail(trace));
    }

    private static List<String> tail(List<String> trace) {
        return trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size());
    }

    /// Shrinks the scenario by removing ever smaller groups of inputs, as long as the same rule is violated (delta
    /// debugging; Zeller and Hildebrandt, 2002).
    private static Scenario shrink(Scenario scenario, String rule) {
        Scenario small = scenario;
        int runs = 0;
        for (int part = Math.max(1, small.inputs().size() / 2); part >= 1 && runs < SHRINK_RUNS; ) {
            boolean smaller = false;
            for (int from = 0; from < small.inputs().size() && runs < SHRINK_RUNS; ) {
                List<ClusterInput> fewer = new ArrayList<>(small.inputs());
                fewer.subList(from, Math.min(fewer.size(), from + part)).clear();
                runs++;
                Scenario candidate = small.with(fewer);
                if (run(new ClusterSimulation(candidate))
                        .filter(found -> found.rule().equals(rule))
                        .isPresent()) {
                    small = candidate;
                    smaller = true;
                } else from += part;
            }
            if (part == 1 && !smaller) break;
            part = smaller && part == 1 ? 1 : part / 2;
        }
        return small;
    }
}
