package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.simulation.Violation;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.feature.pools.model.SlotToken;

/// What must hold in a pool, whatever its managers believe: counted at the engine and at its users.
///
/// | rule | |
/// |---|---|
/// | P6 | there are never more machines than the pool may have |
/// | given | a machine is given to one user, ever |
/// | P9 | no machine is ended under its user |
/// | P10 | in a long calm so many are free as are wanted, or all are in use |
/// | leak | in a long calm each machine is of use: free because it is wanted, or somebody's |
/// | rest | in a long calm nobody waits, unless all are in use |
/// | P13 | an agent inside a machine follows no earlier epoch than it has heard (`CloudMachine`) |
/// | P14 | the ledger has each run of each machine, to the second |
/// | P17 | no forecast makes fewer free than are always wanted, and none is let go that is |
/// | ceiling | nothing is launched when the month has cost what it may |
/// | image | in a long calm no free machine has an old image, unless there is no room for another |
final class PoolInvariants {
    private static final long PATIENCE = 10 * PoolScenario.MINUTE;

    private final PoolWorld world;
    private final Map<String, Long> since = new HashMap<>();
    private final Map<SlotToken, UserId> given = new HashMap<>();

    PoolInvariants(PoolWorld world) {
        this.world = world;
    }

    private static void fail(String rule, String what) {
        throw new Violation(rule, what);
    }

    void launched() {
        long there = world.cloud.machines.stream().filter(CloudMachine::isThere).count();
        if (there > world.greatest())
            fail("P6", there + " machines exist, but the pool has only " + world.greatest() + " slots");
        Optional<Long> ceiling = world.rules().cost().ceiling();
        if (ceiling.filter(most -> spent() > most).isPresent())
            fail(
                    "ceiling",
                    "a machine was launched although the cost so far (" + spent()
                            + ") exceeds the monthly spending limit (" + ceiling + ")");
    }

    /// in millionths, whatever the ledger says
    private long spent() {
        Duration ran = Duration.ZERO;
        for (CloudMachine machine : world.cloud.machines) {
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

    void ending(CloudMachine machine) {
        boolean isIdle = world.scenario
                        .rules()
                        .idle()
                        .after()
                        .orElseThrow()
                        .compareTo(machine.use().sinceInput())
                <= 0;
        if (!machine.works() || isIdle) return;
        world.users
                .at(machine)
                .ifPresent(user -> fail("P9", machine.token + " was shut down while " + user + " was using it"));
    }

    void decided(SimulatedManager manager, PoolEvent event, PoolState before, PoolState.Step step) {
        if (step.effects().isEmpty()) return;
        PoolState next = step.next();
        int least = manager.rules().minFree();
        if (next.plan().coming() + next.plan().free() > 0 && next.plan().warm() < least)
            fail(
                    "P17",
                    "pool manager " + manager.number + " planned to keep fewer machines ready than the minimum: "
                            + next.plan().sentence());
        if (event instanceof PoolEvent.Retire) return; // an administrator may
        boolean letsGo = step.effects().stream()
                .anyMatch(effect -> effect instanceof PoolEffect.Tell(var token, var _, var order)
                        && order instanceof MachineOrder.Retire
                        && token.slot() <= manager.rules().max()
                        && before.slots().stream()
                                .anyMatch(slot -> slot.state() instanceof Ready ready
                                        && ready.token().equals(token)));
        long free = next.slots().stream()
                .filter(slot -> slot.state() instanceof Ready)
                .count();
        if (letsGo && free < next.plan().warm())
            fail(
                    "P17",
                    "pool manager " + manager.number + " released a machine, leaving only " + free
                            + " free machines, which is fewer than planned. The plan was: "
                            + next.plan().sentence());
    }

    /// In the calm; what is wrong for a moment is a change under way.
    void watch() {
        if (world.scenario.byTags()) return;
        Map<String, String> wrong = wrong();
        since.keySet().retainAll(wrong.keySet());
        wrong.forEach((rule, what) -> {
            long begun = since.computeIfAbsent(rule, _ -> world.agenda.now());
            if (world.agenda.now() - begun > PATIENCE)
                fail(rule, what + " (the problem started " + begun / 1_000_000 + " seconds into the simulation)");
        });
    }

    private Map<String, String> wrong() {
        Map<String, String> wrong = new HashMap<>();
        int free = 0;
        int there = 0;
        int old = 0;
        for (CloudMachine machine : world.cloud.machines) {
            if (!machine.isThere()) continue;
            there++;
            if (!machine.isOn()) continue;
            if (machine.whose() instanceof Ownership.Free) free++;
            if (machine.whose() instanceof Ownership.Free && machine.isOutdated()) old++;
            useless(machine).ifPresent(why -> wrong.put("leak", why));
        }
        int least = world.rules().minFree();
        if (free > least) wrong.put("leak", free + " machines are free, but only " + least + " are needed");
        // a stopped one takes a slot and can be had
        boolean isFull = there >= world.rules().max();
        boolean isHindered = world.managers
                .getFirst()
                .state()
                .plan()
                .hindrance()
                .filter(why -> why.contains("never got ready") || why.contains("this month has cost"))
                .isPresent();
        if (isFull || isHindered) return wrong;
        if (old > 0) wrong.put("image", old + " free machines still run an outdated machine image");
        if (free < least) wrong.put("P10", free + " machines are free, but the minimum is " + least);
        for (PoolUsers.Person person : world.users.people.values())
            if (person.waits()) wrong.put("rest", person.id + " is still waiting for a machine");
        return wrong;
    }

    private Optional<String> useless(CloudMachine machine) {
        if (machine.hangs()) return Optional.of(machine.token + " is running but not responding");
        if (machine.whose() instanceof Ownership.Held(var user)
                && world.users.at(machine).isEmpty()
                && machine.use().sinceInput().compareTo(Duration.ofMinutes(6)) > 0)
            return Optional.of(machine.token + " is still reserved for " + user + ", who has left");
        return Optional.empty();
    }

    void ledger() {
        if (world.scenario.forgets()) return;
        for (CloudMachine machine : world.cloud.machines)
            for (RentedMachine run : machine.runs()) {
                Optional<Run> entered = Optional.ofNullable(world.ledger.get(run.token() + " " + run.began()));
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
