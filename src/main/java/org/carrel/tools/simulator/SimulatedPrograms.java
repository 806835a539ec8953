package org.carrel.tools.simulator;

import org.carrel.domain.session.Session;

/// Simulates the workloads on all machines. Each becomes ready or hangs, and later exits by itself.
final class SimulatedPrograms {
    private final ClusterSimulation world;

    SimulatedPrograms(ClusterSimulation world) {
        this.world = world;
    }

    void start(SimulatedHost host, Session session) {
        long now = world.scheduler.now();
        if (world.scenario.setup().lasting()) {
            host.programs.put(session.id(), new SimulatedHost.Program(session, now + 2_000_000));
            return;
        }
        boolean hangs = world.randomFor(session, 20, 40) == 0;
        long answers = now + (hangs ? 3_600_000_000L : 100_000 + world.randomFor(session, 21, 4_000_000));
        host.programs.put(session.id(), new SimulatedHost.Program(session, answers));
        long life =
                world.randomFor(session, 22, 30) == 0 ? 50_000 : 3_000_000 + world.randomFor(session, 23, 60_000_000);
        world.scheduler.scheduleAfter(life, () -> {
            if (host.programs.remove(session.id()) != null)
                world.agents.get(host.number).exited(session.id());
        });
    }
}
