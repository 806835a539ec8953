package org.carrel.feature.fronts.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.carrel.base.simulation.Simulation;
import org.carrel.base.simulation.SimulationFinding;
import org.carrel.base.simulation.SimulationReport;
import org.carrel.base.simulation.SimulationScenario;

/// The workload and faults for a simulation of several TCP fronts that share the replicas of one service. Times are in
/// microseconds.
/// @param seats the connection limit of each replica
/// @param load the offered load, as a fraction of the total capacity
/// @param meanDuration the mean of the exponentially distributed connection duration
/// @param timeout how long a client may wait in the queue
/// @param disconnectPercent the percentage of clients that disconnect while waiting
/// @param loss the number of lost messages per thousand. A lost message breaks its connection
/// @param maxLatency the maximum latency between a TCP front and a replica
public record FrontScenario(
        long seed,
        int fronts,
        int replicas,
        int seats,
        double load,
        long meanDuration,
        int clients,
        long timeout,
        int waiting,
        int disconnectPercent,
        int loss,
        long maxLatency,
        List<Fault> faults)
        implements SimulationScenario {
    /// A fault to inject.
    /// @param target the index of the affected TCP front or service replica
    record Fault(long at, Kind kind, int target, long time) {
        enum Kind {
            /// All of the replica's connections close, and a new replica replaces it after a delay.
            COPY_DIES,
            /// The replica temporarily accepts no new clients.
            COPY_DRAINED,
            /// All messages to and from the replica are lost.
            COPY_SILENT,
            FRONT_DIES
        }
    }

    private static final long SECOND = 1_000_000;

    public FrontScenario {
        faults = List.copyOf(faults);
    }

    public static FrontScenario of(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 17);
        int fronts = 1 + random.nextInt(4);
        int replicas = 1 + random.nextInt(5);
        int seats = 1 + random.nextInt(4);
        double load = 0.5 + random.nextDouble();
        // Make each scenario last about 15 seconds, regardless of its size.
        int clients = 100 + random.nextInt(150);
        long meanDuration = (long) (15 * SECOND * replicas * seats * load / clients);
        boolean isLossless = random.nextInt(3) > 0;
        List<Fault> faults = new ArrayList<>();
        int faultCount = random.nextInt(3) == 0 ? 0 : random.nextInt(5);
        for (int i = 0; i < faultCount; i++) {
            Fault.Kind kind = Fault.Kind.values()[random.nextInt(Fault.Kind.values().length)];
            int target = random.nextInt(kind == Fault.Kind.FRONT_DIES ? fronts : replicas);
            faults.add(new Fault(random.nextLong(8 * SECOND), kind, target, random.nextLong(SECOND / 10, 4 * SECOND)));
        }
        return new FrontScenario(
                seed,
                fronts,
                replicas,
                seats,
                load,
                meanDuration,
                clients,
                (2 + random.nextInt(20)) * SECOND,
                random.nextInt(4) == 0 ? 5 : 500,
                random.nextInt(20),
                isLossless ? 0 : random.nextInt(50),
                random.nextInt(4) == 0 ? 5_000 : 500,
                faults);
    }

    @Override
    public Simulation newSimulation() {
        return new FrontSimulation(this);
    }

    @Override
    public List<?> inputs() {
        return faults;
    }

    /// Runs this scenario, and returns its violation, if any.
    public Optional<SimulationFinding> check() {
        return SimulationReport.of(this).found();
    }
}
