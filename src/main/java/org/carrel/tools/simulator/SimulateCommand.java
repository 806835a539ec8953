package org.carrel.tools.simulator;

import java.util.concurrent.Callable;
import org.carrel.feature.pools.simulator.Classroom;
import org.carrel.feature.pools.simulator.PoolSimulator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// For the curious: whole clusters with everything that goes wrong in them, in one thread of this process. The classes
/// that decide are those of the running program.
@Command(
        name = "simulate",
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
            defaultValue = "1",
            description = "First random seed. The same seed always produces the same run.")
    private long first;

    @Option(
            names = "--table",
            description = "Print tables that compare strategies for placing sessions and for keeping spare"
                    + " machines. Also print the wait times for services.")
    private boolean table;

    @Override
    public Integer call() {
        if (table) {
            System.out.println(Burst.HEAD);
            Burst.table(20).forEach(System.out::println);
            System.out.println();
            System.out.println(Waits.HEAD);
            Waits.table(5).forEach(System.out::println);
            System.out.println();
            System.out.println(Classroom.HEAD);
            Classroom.table(1).forEach(System.out::println);
            return 0;
        }
        int most = hours > 0 ? Integer.MAX_VALUE : seeds;
        Simulator.Enough enough = (_, simulated) -> hours > 0 && simulated >= hours;
        boolean isBroken = (hours > 0 || seeds > 0)
                && Simulate.run(first, most, enough, System.out).isPresent();
        // what pools break is worth knowing too
        isBroken |= pools > 0 && PoolSimulator.run(first, pools, System.out).isPresent();
        return isBroken ? 1 : 0;
    }
}
