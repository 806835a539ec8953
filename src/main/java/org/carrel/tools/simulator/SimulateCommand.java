package org.carrel.tools.simulator;

import java.util.concurrent.Callable;
import org.carrel.base.simulation.SimulationProvider;
import org.carrel.server.FeatureSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel simulate`, which simulates entire clusters and their failures on a single thread. The simulation
/// uses the same decision logic as the production code.
@Command(
        name = "simulate",
        hidden = true,
        description = "Simulate failures in clusters and machine pools, and report any"
                + " incorrect behavior of Carrel. The failures include machine crashes,"
                + " network outages, duplicate requests and cloud provider errors.",
        footer = {"", "Example:", "  carrel simulate --pools 2000 --seeds 0"})
public final class SimulateCommand implements Callable<Integer> {
    @Option(
            names = "--seeds",
            defaultValue = "200",
            description = "Number of clusters to simulate, for 100 simulated seconds each (default: 200).")
    private int seeds;

    @Option(
            names = "--pools",
            defaultValue = "200",
            description = "Number of pools to simulate, for 50 simulated minutes each (default: 200). Most"
                    + " of the simulated pools have two pool managers running at the same time.")
    private int pools;

    @Option(
            names = "--hours",
            defaultValue = "0",
            description = "Simulate this many hours, instead of a fixed number of clusters and pools. Simulating"
                    + " 500 hours takes about ten minutes on 2 cores.")
    private double hours;

    @Option(
            names = "--first",
            paramLabel = "<first>",
            defaultValue = "1",
            description = "First random seed. The same seed always produces the same run.")
    private long firstSeed;

    @Option(
            names = "--table",
            description = "Print tables that compare strategies for placing sessions and for keeping spare"
                    + " machines. Also print the wait times for services.")
    private boolean table;

    private final Simulator simulator;

    public SimulateCommand(FeatureSet features) {
        simulator = new Simulator(features.implementing(SimulationProvider.class));
    }

    @Override
    public Integer call() {
        if (table) {
            System.out.println(PlacementBurstBenchmark.TABLE_HEADER);
            PlacementBurstBenchmark.table(20).forEach(System.out::println);
            for (SimulationProvider provider : simulator.providers()) {
                System.out.println();
                provider.printBenchmark(System.out);
            }
            return 0;
        }
        boolean failed = (hours > 0 || seeds > 0)
                && simulator.run(firstSeed, seeds, hours, System.out).found().isPresent();
        // Simulate the pools even if the cluster simulation has already found a failure.
        for (SimulationProvider provider : simulator.providers())
            failed |= pools > 0
                    && provider.simulateSeries(firstSeed, pools, System.out).isPresent();
        return failed ? 1 : 0;
    }
}
