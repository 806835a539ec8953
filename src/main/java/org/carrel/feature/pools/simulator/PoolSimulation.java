package org.carrel.feature.pools.simulator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.carrel.base.simulation.SimulationScheduler;
import org.carrel.base.simulation.StatelessRandom;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;

/// Simulates a pool's engine, managers and users on one thread. The real classes in `domain/pool` make all decisions.
final class PoolSimulation {
    private static final long SETTLE_TIME = 10 * PoolScenario.MINUTE;
    static final Instant START_TIME = Instant.parse("2026-03-02T08:00:00Z");

    final PoolScenario scenario;
    final SimulationScheduler scheduler = new SimulationScheduler();
    final SplittableRandom random;
    final SimulatedCloud cloud;
    /// The persistent ledger that all managers share.
    final Map<String, Run> ledger = new LinkedHashMap<>();
    final List<SimulatedPoolProcess> managers = new ArrayList<>();
    final SimulatedPoolUsers users;
    final PoolInvariants invariants;
    private final Consumer<String> trace;
    private final boolean isTraced;
    /// The configured rules, including an administrator's changes.
    private PoolRules settings;
    private long drainedUntil;
    private int peakSlots;
    private long epochs;
    private long events;
    private long fingerprint;

    PoolSimulation(PoolScenario scenario) {
        this(scenario, _ -> {}, false);
    }

    /// @param trace receives a description of every step
    PoolSimulation(PoolScenario scenario, Consumer<String> trace) {
        this(scenario, trace, true);
    }

    private PoolSimulation(PoolScenario scenario, Consumer<String> trace, boolean isTraced) {
        this.scenario = scenario;
        this.trace = trace;
        this.isTraced = isTraced;
        this.random = new SplittableRandom(~scenario.seed());
        this.settings = scenario.rules();
        this.peakSlots = settings.max();
        this.cloud = new SimulatedCloud(this);
        this.users = new SimulatedPoolUsers(this);
        this.invariants = new PoolInvariants(this);
        for (int i = 0; i < scenario.managers(); i++) managers.add(new SimulatedPoolProcess(this, i));
    }

    /// @throws InvariantViolation if an invariant is violated
    void run() {
        for (SimulatedPoolProcess manager : managers)
            scheduler.scheduleAfter(random.nextLong(5_000_000), () -> manager.start(nextEpoch()));
        scenario.inputs().forEach(input -> scheduler.scheduleAt(input.at(), () -> apply(input)));
        scheduler.scheduleAt(scenario.faultsEnd(), this::endFaults);
        while (scheduler.step(scenario.length())) events++;
        invariants.checkLedger();
    }

    static Instant time(long at) {
        return START_TIME.plusNanos(at * 1000);
    }

    /// Returns the rules that currently apply. A drained pool keeps no warm instances.
    PoolRules rules() {
        return isDrained() ? with(0, settings.max(), 0, List.of()) : settings;
    }

    boolean isDrained() {
        return scheduler.now() < drainedUntil;
    }

    /// Returns the highest number of slots that the pool has had.
    int peakSlots() {
        return peakSlots;
    }

    private PoolRules with(int minFree, int max, int stopped, List<ExpectedUsers> expected) {
        return new PoolRules(
                settings.name(),
                max,
                minFree,
                stopped,
                settings.binding(),
                expected,
                settings.pace(),
                settings.cost(),
                settings.idle(),
                settings.engine());
    }

    long events() {
        return events;
    }

    /// Returns a hash of all steps, which is identical for repeated runs and almost certainly differs between
    /// scenarios.
    long fingerprint() {
        return fingerprint;
    }

    void note(String what, int who, Object detail) {
        fingerprint = StatelessRandom.mix(fingerprint ^ scheduler.now() ^ what.hashCode() ^ (long) who << 32);
        if (isTraced) trace.accept(String.format("%12.3f %-7s %d %s", scheduler.now() / 1e6, what, who, detail));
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
                settings = with(minFree, max, settings.stopped(), settings.expected());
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
