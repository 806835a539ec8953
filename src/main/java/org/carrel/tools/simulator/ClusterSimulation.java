package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.simulation.Simulation;
import org.carrel.base.simulation.StatelessRandom;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;

/// Simulates a whole cluster on one thread: machines, agents, gateways, the network and users. The real classes in
/// `domain` make all decisions.
final class ClusterSimulation extends Simulation {
    private static final long CHECK_INTERVAL = 100_000;

    final Scenario scenario;
    final SimulatedNetwork network;
    final List<SimulatedHost> hosts = new ArrayList<>();
    final List<SimulatedAgent> agents = new ArrayList<>();
    final List<SimulatedGateway> gateways = new ArrayList<>();
    final SimulatedPrograms programs = new SimulatedPrograms(this);
    final SimulatedUsers users = new SimulatedUsers(this);
    final ClusterInvariants invariants = new ClusterInvariants(this);

    ClusterSimulation(Scenario scenario) {
        this.scenario = scenario;
        this.network = new SimulatedNetwork(scheduler, scenario);
        for (Scenario.Machine machine : scenario.machines()) {
            SimulatedHost host = new SimulatedHost(hosts.size(), machine, scenario.setup());
            host.present = !machine.late();
            hosts.add(host);
            agents.add(new SimulatedAgent(this, host));
        }
        for (int i = 0; i < scenario.gateways(); i++) gateways.add(new SimulatedGateway(this, i, hosts.get(i)));
    }

    @Override
    public void run() {
        for (SimulatedAgent agent : agents) if (agent.host.present) agent.start();
        gateways.forEach(SimulatedGateway::start);
        scenario.inputs().forEach(input -> scheduler.scheduleAt(input.at(), () -> apply(input)));
        scheduler.scheduleAt(scenario.faultsEnd(), this::endFaults);
        scheduler.scheduleAfter(CHECK_INTERVAL, this::checkInvariants);
        runUntil(scenario::length);
        invariants.checkFinalState();
    }

    void note(String what, Object where, long number, Object detail) {
        recordStep(
                what,
                number,
                () -> String.format("%12.6f %-14s %s %d %s", scheduler.now() / 1e6, what, where, number, detail));
    }

    /// Returns a deterministic random number below `bound` for the session.
    /// @param what distinguishes the purposes for which one session needs random numbers
    long randomFor(Session session, int what, long bound) {
        return StatelessRandom.draw(
                scenario.seed(),
                session.id().value().hashCode(),
                session.node().value().hashCode(),
                what,
                bound);
    }

    /// Returns the location of the session's files. If the scenario uses local home directories and the app keeps
    /// files, the location is the user's fixed home node. Otherwise, it is shared storage.
    HomeLocation homeOf(SessionKey key) {
        if (!scenario.setup().homes() || !SimulatedApps.keepsFiles(key.app())) return HomeLocation.SHARED;
        long lot = StatelessRandom.draw(scenario.seed(), key.owner().value().hashCode(), 0, 40, hosts.size());
        return new HomeLocation.Local(Optional.of(hosts.get((int) lot).name));
    }

    int numberOf(NodeName name) {
        return Integer.parseInt(name.value().substring(1)) - 1;
    }

    void broadcast(SimulatedAgent.Facts facts) {
        for (SimulatedGateway gateway : gateways)
            network.send(facts.machine(), gateway.number, () -> gateway.receive(facts));
    }

    private void checkInvariants() {
        invariants.checkPeriodically();
        scheduler.scheduleAfter(CHECK_INTERVAL, this::checkInvariants);
    }

    private void apply(ClusterInput input) {
        note("input", "", 0, input);
        switch (input) {
            case ClusterInput.Start request -> gateways.get(request.gateway()).startRequest(request);
            case ClusterInput.Cancel(var at, var requestId) -> users.cancel(requestId);
            case ClusterInput.Elsewhere(var at, var requestId) -> users.elsewhere(requestId);
            case ClusterInput.Leave(var at, var requestId) -> users.leave(requestId);
            case ClusterInput.CrashAgent(var at, var machine, var down) -> {
                agents.get(machine).kill();
                scheduler.scheduleAfter(down, () -> revive(machine));
            }
            case ClusterInput.CrashGateway(var at, var gateway, var down) -> {
                gateways.get(gateway).kill();
                scheduler.scheduleAfter(down, () -> gateways.get(gateway).start());
            }
            case ClusterInput.Reboot(var at, var machine, var down) -> {
                agents.get(machine).reboot();
                if (machine < gateways.size()) gateways.get(machine).kill();
                scheduler.scheduleAfter(down, () -> {
                    revive(machine);
                    if (machine < gateways.size()) gateways.get(machine).start();
                });
            }
            case ClusterInput.PauseAgent(var at, var machine, var time) ->
                agents.get(machine).process.pause(time);
            case ClusterInput.PauseGateway(var at, var gateway, var time) ->
                gateways.get(gateway).process.pause(time);
            case ClusterInput.Cut cut -> network.cut(cut);
            case ClusterInput.SetClock(var at, var machine, var by) ->
                hosts.get(machine).setClock(by);
            case ClusterInput.Drain(var at, var machine, var on) -> {
                SimulatedAgent agent = agents.get(machine);
                agent.process.receive(() -> agent.submit(new NodeEvent.Drain(on)));
                invariants.changed();
            }
            case ClusterInput.Install(var at, var machine, var app, var installed) -> {
                if (installed) hosts.get(machine).apps.add(SimulatedApps.of(app).id());
                else hosts.get(machine).apps.remove(SimulatedApps.of(app).id());
                invariants.changed();
            }
            case ClusterInput.Join(var at, var machine) -> {
                hosts.get(machine).present = true;
                agents.get(machine).start();
                invariants.changed();
            }
        }
    }

    private void revive(int machine) {
        if (hosts.get(machine).present) agents.get(machine).start();
    }

    /// Ends all faults, and restarts or resumes all processes.
    private void endFaults() {
        note("calm", "", 0, "");
        network.heal();
        invariants.changed();
        for (SimulatedAgent agent : agents) {
            if (agent.host.present) agent.start();
            agent.process.resume();
            agent.submit(new NodeEvent.Drain(false));
        }
        for (SimulatedGateway gateway : gateways) {
            gateway.start();
            gateway.process.resume();
        }
    }
}
