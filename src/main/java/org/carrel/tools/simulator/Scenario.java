package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.carrel.base.simulation.Simulation;
import org.carrel.base.simulation.SimulationScenario;

/// All inputs of a cluster simulation. The same scenario always produces the same steps.
/// @param machines the machines, in index order
/// @param gateways the number of gateways, which run on the first machines
/// @param faultsEnd the time at which the faults stop and the cluster must begin to settle
/// @param length the duration, in microseconds
record Scenario(
        long seed,
        List<Machine> machines,
        int gateways,
        NetworkConditions network,
        Setup setup,
        List<ClusterInput> inputs,
        long faultsEnd,
        long length)
        implements SimulationScenario {
    private static final int SHRINK_RUNS = 400;

    /// @param slots the maximum number of sessions
    /// @param gib the memory for sessions, in GiB
    /// @param starts the maximum number of sessions that can be starting at once
    /// @param driftPpm the clock drift, in parts per million
    /// @param late whether the machine joins the cluster partway through the simulation
    record Machine(int slots, int gib, int starts, int driftPpm, boolean late) {}

    /// The network faults that affect messages between machines.
    /// @param loss the number of lost messages per thousand
    /// @param duplicate the number of duplicated messages per thousand
    /// @param slow the number of messages per thousand that are delayed by up to `slowest` microseconds
    record NetworkConditions(int loss, int duplicate, int slow, long slowest) {
        boolean isReliable() {
            return loss == 0 && slow == 0;
        }
    }

    /// The cluster's configuration.
    /// @param homes whether each user's files are stored on one machine
    /// @param reservation how long a reserved session may wait to be started, in seconds
    /// @param lasting whether every session starts successfully and never ends
    record Setup(boolean homes, int reservation, boolean lasting) {}

    Scenario {
        machines = List.copyOf(machines);
        inputs = List.copyOf(inputs);
    }

    Scenario with(List<ClusterInput> fewer) {
        return new Scenario(seed, machines, gateways, network, setup, fewer, faultsEnd, length);
    }

    @Override
    public Simulation newSimulation() {
        return new ClusterSimulation(this);
    }

    /// Shrinks a failing scenario by removing groups of inputs, large groups first. A removal is kept only if the
    /// scenario still violates `rule`. This is delta debugging (Zeller and Hildebrandt, 2002).
    @Override
    public Scenario shrink(Predicate<SimulationScenario> stillFails) {
        Scenario small = this;
        int runs = 0;
        for (int part = Math.max(1, small.inputs().size() / 2); part >= 1 && runs < SHRINK_RUNS; ) {
            boolean smaller = false;
            for (int from = 0; from < small.inputs().size() && runs < SHRINK_RUNS; ) {
                List<ClusterInput> fewer = new ArrayList<>(small.inputs());
                fewer.subList(from, Math.min(fewer.size(), from + part)).clear();
                runs++;
                Scenario candidate = small.with(fewer);
                if (stillFails.test(candidate)) {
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
