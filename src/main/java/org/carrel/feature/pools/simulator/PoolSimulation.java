package org.carrel.feature.pools.simulator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.carrel.base.simulation.Simulation;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.usage.api.MachineRun;

/// Simulates a pool's engine, managers and users on one thread. The real classes in `model` make all decisions.
final class PoolSimulation extends Simulation {
    private static final long SETTLE_TIME = 10 * PoolScenario.MINUTE;
    static final Instant START_TIME = Instant.parse("2026-03-02T08:00:00Z");

    final PoolScenario scenario;
    final SplittableRandom random;
    final SimulatedCloud cloud;
    /// The persistent ledger that all managers share.
    final Map<String, MachineRun> ledger = new LinkedHashMap<>();
    final List<SimulatedPoolProcess> managers = new ArrayList<>();
    final SimulatedPoolUsers users;
    final PoolInvariants invariants;
    /// The configured rules, including an administrator's changes.
    private PoolRules settings;
    private long drainedUntil;
    private int peakSlots;
    private long epochs;

    PoolSimulation(PoolScenario scenario) {
        this.scenario = scenario;
        this.random = new SplittableRandom(~scenario.seed());
        this.settings = scenario.rules();
        this.peakSlots = settings.max();
        this.cloud = new SimulatedCloud(this);
        this.users = new SimulatedPoolUsers(this);
        this.invariants = new PoolInvariants(this);
        for (int i = 0; i < scenario.managers(); i++) managers.add(new SimulatedPoolProcess(this, i));
    }

    @Override
    public void run() {
        for (SimulatedPoolProcess manager : managers)
            scheduler.scheduleAfter(random.nextLong(5_000_000), () -> manager.start(nextEpoch()));
        scenario.inputs().forEach(input -> scheduler.scheduleAt(input.at(), () -> apply(input)));
        scheduler.scheduleAt(scenario.faultsEnd(), this::endFaults);
        runUntil(scenario::length);
        invariants.checkLedger();
    }

    static Instant time(long at) {
        return START_TIME.plusNanos(at * 1000);
    }

    /// Returns the rules that currently apply. A drained pool keeps no warm instances.
    PoolRules rules() {
        return isDrained() ? settings.drained() : settings;
    }

    boolean isDrained() {
        return scheduler.now() < drainedUntil;
    }

    /// Returns the highest number of slots that the pool has had.
    int peakSlots() {
        return peakSlots;
    }

    void note(String what, int who, Object detail) {
        recordStep(what, who, () -> String.format("%12.3f %-7s %d %s", scheduler.now() / 1e6, what, who, detail));
    }

    private long nextEpoch() {
        return scenario.sameEpoch() ? 1 : ++epochs;
    }

    private void apply(PoolInput input) {
        note("input", 0, input);
        switch (input) {
            case PoolInput.Comes comes -> users.arrive(comes);
            case PoolInput.Crash(var _, var number, var down) -> {
                SimulatedPoolProcess manager = managers.get(number);
                manager.kill();
                scheduler.scheduleAfter(down, () -> {
                    if (!manager.process.isUp() && scheduler.now() < scenario.faultsEnd()) manager.start(nextEpoch());
                });
            }
            case PoolInput.Pause(var _, var number, var time) ->
                managers.get(number).process.pause(time);
            case PoolInput.EngineFault(var at, var kind, var time) -> cloud.injectFault(kind, at + time);
            case PoolInput.Resizes(var _, var minFree, var max) -> {
                settings = settings.resized(minFree, max);
                peakSlots = Math.max(peakSlots, max);
            }
            case PoolInput.Drains(var at, var time) -> drainedUntil = Math.max(drainedUntil, at + time);
            case PoolInput.Retires(var _, var slot) ->
                managers.forEach(
                        manager -> manager.process.receive(() -> manager.on(new PoolEvent.Retire(slot, false))));
            case PoolInput.NewImage _ -> cloud.newImage();
            case PoolInput.Vanish(var _, var which) -> pickMachine(which).ifPresent(SimulatedCloudMachine::end);
            case PoolInput.Hang(var _, var which) -> pickMachine(which).ifPresent(SimulatedCloudMachine::hang);
        }
    }

    private Optional<SimulatedCloudMachine> pickMachine(int which) {
        List<SimulatedCloudMachine> there =
                cloud.machines.stream().filter(SimulatedCloudMachine::exists).toList();
        return there.isEmpty() ? Optional.empty() : Optional.of(there.get(which % there.size()));
    }

    /// Ends all faults and stops all pool managers but one.
    private void endFaults() {
        note("calm", 0, "");
        cloud.clearFaults();
        drainedUntil = 0;
        for (SimulatedPoolProcess manager : managers.subList(1, managers.size())) manager.kill();
        SimulatedPoolProcess left = managers.getFirst();
        if (!left.process.isUp()) left.start(nextEpoch());
        left.process.resume();
        if (scenario.faultsEnd() > 0) scheduler.scheduleAfter(SETTLE_TIME, this::watch);
    }

    private void watch() {
        invariants.checkPeriodically();
        scheduler.scheduleAfter(30 * PoolScenario.SECOND, this::watch);
    }

    boolean haveFaultsEnded() {
        return scheduler.now() >= scenario.faultsEnd();
    }
}
