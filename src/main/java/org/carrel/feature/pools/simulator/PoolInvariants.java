package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.feature.usage.api.MachineRun;

/// Checks a simulated pool's invariants against the state of the engine and the users, not the pool managers' beliefs.
/// "Eventually" means after a long time without faults.
///
/// | Rule | Invariant |
/// |---|---|
/// | P6 | The number of instances never exceeds the pool's maximum. |
/// | given | An instance is only ever assigned to one user. |
/// | P9 | No instance is terminated while it is in use. |
/// | P10 | Eventually the minimum number of instances is free, unless the pool is full. |
/// | leak | Eventually every instance is either in use or needed as a free instance. |
/// | rest | Eventually no user is waiting, unless the pool is full. |
/// | P13 | An instance's agent rejects outdated epochs (checked in `SimulatedCloudMachine`). |
/// | P14 | The ledger records every run, accurate to one second. |
/// | P17 | No plan keeps fewer instances free than the minimum, and no needed instance is released. |
/// | ceiling | No instance is launched above the monthly spending limit. |
/// | image | Eventually no free instance has an outdated image, unless the pool is full. |
final class PoolInvariants {
    private static final long GRACE_PERIOD = 10 * PoolScenario.MINUTE;

    private final PoolSimulation world;
    private final Map<String, Long> since = new HashMap<>();
    private final Map<SlotToken, UserId> given = new HashMap<>();

    PoolInvariants(PoolSimulation world) {
        this.world = world;
    }

    private static void fail(String rule, String what) {
        throw new InvariantViolation(rule, what);
    }

    void launched() {
        long existing = world.cloud.machines.stream()
                .filter(SimulatedCloudMachine::exists)
                .count();
        if (existing > world.peakSlots())
            fail("P6", existing + " machines exist, but the pool has only " + world.peakSlots() + " slots");
        Optional<Long> ceiling = world.rules().cost().ceiling();
        if (ceiling.filter(limit -> spent() > limit).isPresent())
            fail(
                    "ceiling",
                    "a machine was launched although the cost so far (" + spent()
                            + ") exceeds the monthly spending limit (" + ceiling + ")");
    }

    /// Returns the actual cost so far, in millionths of the currency unit, without using the ledger.
    private long spent() {
        Duration ran = Duration.ZERO;
        for (SimulatedCloudMachine machine : world.cloud.machines) {
            for (RentedMachine run : machine.runs())
                ran = ran.plus(Duration.between(run.began(), run.until().orElseThrow()));
            if (machine.isOn())
                ran = ran.plus(Duration.between(machine.machine().began(), world.cloud.time()));
        }
        return ran.toSeconds() * world.rules().cost().hour() / 3600;
    }

    void given(UserId user, SlotToken token) {
        UserId before = given.putIfAbsent(token, user);
        if (before != null && !before.equals(user))
            fail("given", token + " was assigned to two users: " + before + " and " + user);
    }

    void ending(SimulatedCloudMachine machine) {
        boolean isIdle = world.scenario
                        .rules()
                        .idle()
                        .after()
                        .orElseThrow()
                        .compareTo(machine.use().sinceInput())
                <= 0;
        if (!machine.works() || isIdle) return;
        world.users
                .userOf(machine)
                .ifPresent(user -> fail("P9", machine.token + " was shut down while " + user + " was using it"));
    }

    void decided(SimulatedPoolProcess manager, PoolEvent event, PoolState before, PoolState.Step step) {
        if (step.effects().isEmpty()) return;
        PoolState next = step.next();
        int minFree = manager.rules().minFree();
        if (next.plan().coming() + next.plan().free() > 0 && next.plan().warm() < minFree)
            fail(
                    "P17",
                    "pool manager " + manager.number + " planned to keep fewer machines ready than the minimum: "
                            + next.plan().sentence());
        if (event instanceof PoolEvent.Retire) return; // An administrator may retire any instance.
        boolean releases = step.effects().stream()
                .anyMatch(effect -> effect instanceof PoolEffect.SendOrder(var token, var _, var order)
                        && order instanceof MachineOrder.Retire
                        && token.slot() <= manager.rules().max()
                        && before.slots().stream()
                                .anyMatch(slot -> slot.state() instanceof Ready ready
                                        && ready.token().equals(token)));
        long free = next.slots().stream()
                .filter(slot -> slot.state() instanceof Ready)
                .count();
        if (releases && free < next.plan().warm())
            fail(
                    "P17",
                    "pool manager " + manager.number + " released a machine, leaving only " + free
                            + " free machines, which is fewer than planned. The plan was: "
                            + next.plan().sentence());
    }

    /// Checks the conditions that must eventually hold once faults have stopped. Brief violations are tolerated,
    /// because the pool may still be adjusting.
    void checkPeriodically() {
        if (world.scenario.byTags()) return;
        Map<String, String> violations = findViolations();
        since.keySet().retainAll(violations.keySet());
        violations.forEach((rule, what) -> {
            long firstSeen = since.computeIfAbsent(rule, _ -> world.scheduler.now());
            if (world.scheduler.now() - firstSeen > GRACE_PERIOD)
                fail(rule, what + " (the problem started " + firstSeen / 1_000_000 + " seconds into the simulation)");
        });
    }

    private Map<String, String> findViolations() {
        Map<String, String> violations = new HashMap<>();
        int free = 0;
        int existing = 0;
        int old = 0;
        for (SimulatedCloudMachine machine : world.cloud.machines) {
            if (!machine.exists()) continue;
            existing++;
            if (!machine.isOn()) continue;
            if (machine.ownership() instanceof Ownership.Free) free++;
            if (machine.ownership() instanceof Ownership.Free && machine.isOutdated()) old++;
            leakReason(machine).ifPresent(reason -> violations.put("leak", reason));
        }
        int minFree = world.rules().minFree();
        if (free > minFree) violations.put("leak", free + " machines are free, but only " + minFree + " are needed");
        // A stopped instance occupies a slot and can still be assigned.
        boolean isFull = existing >= world.rules().max();
        boolean isHindered = world.managers
                .getFirst()
                .state()
                .plan()
                .hindrance()
                .filter(reason -> reason.contains("never got ready") || reason.contains("this month has cost"))
                .isPresent();
        if (isFull || isHindered) return violations;
        if (old > 0) violations.put("image", old + " free machines still run an outdated machine image");
        if (free < minFree) violations.put("P10", free + " machines are free, but the minimum is " + minFree);
        for (SimulatedPoolUsers.Person person : world.users.people.values())
            if (person.isWaiting()) violations.put("rest", person.id + " is still waiting for a machine");
        return violations;
    }

    private Optional<String> leakReason(SimulatedCloudMachine machine) {
        if (machine.hangs()) return Optional.of(machine.token + " is running but not responding");
        if (machine.ownership() instanceof Ownership.Held(var user)
                && world.users.userOf(machine).isEmpty()
                && machine.use().sinceInput().compareTo(Duration.ofMinutes(6)) > 0)
            return Optional.of(machine.token + " is still reserved for " + user + ", who has left");
        return Optional.empty();
    }

    void checkLedger() {
        if (world.scenario.forgets()) return;
        for (SimulatedCloudMachine machine : world.cloud.machines)
            for (RentedMachine run : machine.runs()) {
                Optional<MachineRun> entered = Optional.ofNullable(world.ledger.get(run.token() + " " + run.began()));
                boolean isLate = run.until().orElseThrow().plusSeconds(60).isAfter(world.cloud.time());
                if (isLate && entered.isEmpty()) continue;
                if (entered.filter(found ->
                                Duration.between(found.until(), run.until().orElseThrow())
                                                .abs()
                                                .compareTo(Duration.ofSeconds(1))
                                        <= 0)
                        .isEmpty())
                    fail(
                            "P14",
                            "the usage ledger is wrong: the ledger contains " + entered
                                    + ", but the machine's actual usage was " + run);
            }
    }
}
