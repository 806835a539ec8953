package org.carrel.base.simulation;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// The result of running one or more scenarios.
/// @param micros the total simulated time
/// @param found the first violation
public record SimulationReport(long scenarios, long steps, long micros, Optional<SimulationFinding> found) {
    public static final SimulationReport NONE = new SimulationReport(0, 0, 0, Optional.empty());

    private static final int TRACE_LINES = 60;
    /// One in this many scenarios is run twice to check determinism.
    private static final int RERUN_INTERVAL = 50;

    /// Runs a scenario, and shrinks it if it fails.
    public static SimulationReport of(SimulationScenario scenario) {
        Simulation simulation = scenario.newSimulation();
        Optional<InvariantViolation> violation = simulation.findViolation();
        if (violation.isEmpty() && scenario.seed() % RERUN_INTERVAL == 0) violation = runAgain(scenario, simulation);
        return new SimulationReport(
                1, simulation.steps(), simulation.scheduler.now(), violation.map(it -> finding(scenario, it)));
    }

    /// Runs the seeds from `first` in parallel.
    public static SimulationReport ofSeeds(long first, long count, LongFunction<SimulationReport> run) {
        return LongStream.range(first, first + count).parallel().mapToObj(run).reduce(NONE, SimulationReport::plus);
    }

    public double hours() {
        return micros / 3.6e9;
    }

    public SimulationReport plus(SimulationReport other) {
        return new SimulationReport(
                scenarios + other.scenarios, steps + other.steps, micros + other.micros, found.or(other::found));
    }

    /// Prints a summary, followed by the violation if there is one.
    /// @param subject what was simulated, in the plural
    /// @param elapsed the real time that the simulation took
    public void print(String subject, long firstSeed, String elapsed, PrintStream out) {
        out.printf(
                Locale.ROOT,
                "%d %s (seeds %d to %d), %.1f simulated hours, %d steps in %s, violations: %d%n",
                scenarios,
                subject,
                firstSeed,
                firstSeed + scenarios - 1,
                hours(),
                steps,
                elapsed,
                found.isPresent() ? 1 : 0);
        found.ifPresent(out::println);
    }

    private static Optional<InvariantViolation> runAgain(SimulationScenario scenario, Simulation before) {
        Simulation again = scenario.newSimulation();
        Optional<InvariantViolation> violation = again.findViolation();
        if (violation.isPresent() || again.fingerprint() == before.fingerprint()) return violation;
        return Optional.of(
                new InvariantViolation("P11", "two simulation runs with the same inputs produced different results"));
    }

    private static SimulationFinding finding(SimulationScenario scenario, InvariantViolation violation) {
        SimulationScenario small = scenario.shrink(candidate -> candidate
                .newSimulation()
                .findViolation()
                .filter(it -> it.rule().equals(violation.rule()))
                .isPresent());
        List<String> trace = new ArrayList<>();
        InvariantViolation last =
                small.newSimulation().tracedTo(trace::add).findViolation().orElse(violation);
        return new SimulationFinding(
                scenario.seed(),
                last.sentence(),
                scenario.inputs().size(),
                small.inputs().stream().map(Object::toString).toList(),
                trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
    }
}
