package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.List;
import org.carrel.base.simulation.SimulationScheduler;
import org.carrel.base.simulation.StatelessRandom;

/// Delivers messages between machines, and loses, duplicates or delays them as the scenario specifies.
///
/// A message's fate depends only on the seed, the sender, the receiver, and the message's sequence number on that link.
/// Messages on one link therefore do not affect other links, so removing one input from a scenario changes little else.
final class SimulatedNetwork {
    private static final long LOCAL_DELAY = 50;
    private static final long MIN_DELAY = 200;
    private static final long MAX_DELAY = 8_000;

    private final SimulationScheduler scheduler;
    private final Scenario scenario;
    private final long[][] sent;
    private final List<ClusterInput.Cut> cuts = new ArrayList<>();

    SimulatedNetwork(SimulationScheduler scheduler, Scenario scenario) {
        this.scheduler = scheduler;
        this.scenario = scenario;
        int size = scenario.machines().size();
        this.sent = new long[size][size];
    }

    void cut(ClusterInput.Cut cut) {
        cuts.add(cut);
        scheduler.scheduleAfter(cut.time(), () -> cuts.remove(cut));
    }

    void heal() {
        cuts.clear();
    }

    boolean isFullyConnected() {
        return cuts.isEmpty();
    }

    boolean isCut(int from, int to) {
        for (ClusterInput.Cut cut : cuts) {
            boolean fromIn = (cut.machineMask() >> from & 1) == 1;
            boolean toIn = (cut.machineMask() >> to & 1) == 1;
            if (fromIn != toIn && (fromIn || !cut.oneWay())) return true;
        }
        return false;
    }

    /// @param arrival runs at the receiver, twice if the message is duplicated
    void send(int from, int to, Runnable arrival) {
        if (from == to) {
            scheduler.scheduleAfter(LOCAL_DELAY, arrival);
            return;
        }
        Scenario.NetworkConditions conditions = scenario.network();
        long number = sent[from][to]++;
        boolean faultsEnded = scheduler.now() >= scenario.faultsEnd();
        int copies = draw(from, to, number, 1, 1000) < conditions.duplicate() ? 2 : 1;
        for (int copy = 0; copy < copies; copy++) {
            int lot = 10 + 10 * copy;
            if (!faultsEnded && draw(from, to, number, lot, 1000) < conditions.loss()) continue;
            long delay = MIN_DELAY + draw(from, to, number, lot + 1, MAX_DELAY - MIN_DELAY);
            if (!faultsEnded && draw(from, to, number, lot + 2, 1000) < conditions.slow())
                delay += draw(from, to, number, lot + 3, Math.max(1, conditions.slowest()));
            // A message is lost if a partition starts while it is in transit.
            scheduler.scheduleAfter(delay, () -> {
                if (!isCut(from, to)) arrival.run();
            });
        }
    }

    private long draw(int from, int to, long number, int lot, long bound) {
        return StatelessRandom.draw(scenario.seed(), from * 64L + to, number, lot, bound);
    }
}
