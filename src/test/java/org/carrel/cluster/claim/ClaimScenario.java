package org.carrel.cluster.claim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.base.simulation.Simulation;
import org.carrel.base.simulation.SimulationScenario;

/// One task on two to five gateways, with up to six faults. Gateway 0 has no permanent fault.
public record ClaimScenario(long seed, Style style, int gateways, List<Fault> inputs) implements SimulationScenario {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The ways in which the features use a claim.
    enum Style {
        CERTIFICATE,
        RUN,
        BRANCH,
        ASSIGNMENT
    }

    enum Kind {
        PARTITION,
        RESTART,
        SMALL_SKEW,
        LARGE_SKEW,
        DEATH,
        /// The gateway responds, but no longer knows the task.
        DOWNGRADE,
        /// Every further attempt of the gateway fails.
        DEFECT
    }

    record Fault(Kind kind, int gateway, int atSecond, int seconds) {}

    static ClaimScenario of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Style style = Style.values()[random.nextInt(Style.values().length)];
        int gateways = random.nextInt(2, 6);
        List<Fault> faults = new ArrayList<>();
        for (int left = random.nextInt(1, 7); left > 0; left--) {
            Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
            int gateway = random.nextInt(gateways);
            boolean isSurvivable = switch (kind) {
                case PARTITION, RESTART, SMALL_SKEW, LARGE_SKEW -> true;
                case DEATH -> gateway > 0;
                case DOWNGRADE -> gateway > 0 && (style == Style.CERTIFICATE || style == Style.RUN);
                case DEFECT -> gateway > 0 && (style == Style.CERTIFICATE || style == Style.BRANCH);
            };
            if (isSurvivable) faults.add(new Fault(kind, gateway, random.nextInt(90), random.nextInt(1, 60)));
        }
        return new ClaimScenario(seed, style, gateways, faults);
    }

    /// `PlantedBug` calls this method by reflection.
    public static Optional<String> brokenBy(long seed) {
        return of(seed).newSimulation().findViolation().map(InvariantViolation::sentence);
    }

    ClusterTask task() {
        ClusterTask task = ClusterTask.of(style.name(), Long.toString(seed));
        return switch (style) {
            case CERTIFICATE -> task.withTurns(Duration.ofSeconds(15));
            case RUN -> task.withTurns(Duration.ofSeconds(10)).withTimeout(TIMEOUT);
            case BRANCH -> task;
            case ASSIGNMENT -> task.withTurns(Duration.ZERO);
        };
    }

    @Override
    public Simulation newSimulation() {
        return new ClaimSimulation(this);
    }

    @Override
    public SimulationScenario shrink(Predicate<SimulationScenario> stillFails) {
        for (Fault fault : inputs) {
            var smaller = new ClaimScenario(
                    seed,
                    style,
                    gateways,
                    inputs.stream().filter(it -> !it.equals(fault)).toList());
            if (stillFails.test(smaller)) return smaller.shrink(stillFails);
        }
        return this;
    }
}
