package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.base.simulation.SimulatedProcess;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.pools.model.SlotState;

/// Runs a pool manager's real `PoolState` in a simulated process. The process has clock skew and call latency, and can
/// crash or pause.
final class SimulatedPoolProcess {
    private static final long TICK_INTERVAL = 10 * PoolScenario.SECOND;
    private static final long TIMEOUT = 10 * PoolScenario.SECOND;

    final SimulatedProcess process;
    final int number;
    private final PoolSimulation world;
    private final long skew;
    private long starts;
    private PoolRules rules;
    private PoolState state;

    SimulatedPoolProcess(PoolSimulation world, int number) {
        this.world = world;
        this.number = number;
        this.process = new SimulatedProcess(world.scheduler);
        this.skew = world.random.nextLong(-10, 10) * PoolScenario.SECOND;
        this.rules = world.rules();
        this.state = PoolState.initial(rules, 0, world.ledger.values());
    }

    PoolState state() {
        return state;
    }

    /// Returns the rules that this manager currently applies.
    PoolRules rules() {
        return rules;
    }

    void start(long epoch) {
        starts++;
        process.start();
        world.note("begins", number, epoch);
        rules = world.rules();
        state = PoolState.initial(rules, epoch, world.ledger.values());
        tick();
    }

    void kill() {
        starts++;
        process.kill();
    }

    /// Runs one periodic update, in the same way as `ManagedPools`.
    private void tick() {
        if (!rules.equals(world.rules())) {
            rules = world.rules();
            on(new PoolEvent.RulesChanged(rules));
        }
        if (world.isDrained()) retireFree();
        Instant asked = wallClock();
        callAfter(latency(), () -> new PoolEvent.Listed(world.cloud.list(), asked));
        on(new PoolEvent.Tick());
        process.scheduleAfter(TICK_INTERVAL, this::tick);
    }

    private void retireFree() {
        for (Slot slot : state.slots())
            if (slot.state() instanceof SlotState.Ready
                    || slot.state() instanceof SlotState.Stopped
                    || slot.state() instanceof SlotState.Booting booting
                            && booting.bound().isEmpty()
                            && !slot.notes().ready()) on(new PoolEvent.Retire(slot.number(), false));
    }

    private boolean has(UserId user) {
        return state.slots().stream()
                .anyMatch(slot -> slot.state() instanceof SlotState.Assigned assigned
                        && assigned.user().equals(user));
    }

    private Instant wallClock() {
        return PoolSimulation.START_TIME.plusNanos((world.scheduler.now() + skew) * 1000);
    }

    void on(PoolEvent event) {
        if (state.outranked().isPresent()) return;
        if (event instanceof PoolEvent.Requested(var user) && world.isDrained() && !has(user)) return;
        PoolState.Step step = state.on(event, wallClock());
        world.invariants.decided(this, event, state, step);
        state = step.next();
        if (!(event instanceof PoolEvent.Tick || event instanceof PoolEvent.Listed)) world.note("hears", number, event);
        for (PoolEffect effect : step.effects()) {
            world.note("does", number, effect);
            execute(effect);
        }
        state.outranked().ifPresent(this::scheduleRestart);
    }

    private void scheduleRestart(long epoch) {
        long start = starts;
        world.scheduler.scheduleAfter(world.random.nextLong(5, 90) * PoolScenario.SECOND, () -> {
            if (start == starts) start(epoch + 1);
        });
    }

    private void execute(PoolEffect effect) {
        SimulatedCloud cloud = world.cloud;
        switch (effect) {
            case PoolEffect.Launch(var token, var bound, var decided) ->
                callAfter(engineLatency(), () -> maybeLoseResponse(token, cloud.launch(token, bound, decided)));
            case PoolEffect.Start(var token) ->
                world.scheduler.scheduleAfter(engineLatency(), () -> {
                    if (!isThrottled()) cloud.start(token);
                });
            case PoolEffect.Terminate(var token, var _) ->
                world.scheduler.scheduleAfter(engineLatency(), () -> {
                    if (!isThrottled()) cloud.terminate(token);
                });
            case PoolEffect.Tag(var token, var notes) ->
                world.scheduler.scheduleAfter(engineLatency(), () -> {
                    if (!isThrottled()) cloud.write(token, notes);
                });
            case PoolEffect.SendOrder(var token, var epoch, var machineOrder) -> {
                if (world.scenario.byTags()) byTags(token, machineOrder);
                else callAfter(latency(), () -> sendOrder(token, epoch, machineOrder));
            }
            case PoolEffect.GrantAccess(var user, var token, var waited) -> world.users.onAssigned(user, token, waited);
            case PoolEffect.RecordWait _ -> {}
            case PoolEffect.RecordRun(var run) -> world.ledger.put(run.token() + " " + run.from(), run);
        }
    }

    /// Executes a call after `delay`. The call always takes effect, but its result is delivered only if this
    /// process has not crashed.
    private void callAfter(long delay, Supplier<PoolEvent> call) {
        long start = starts;
        world.scheduler.scheduleAfter(delay, () -> {
            PoolEvent event = call.get();
            long back = event instanceof PoolEvent.TimedOut
                            || event instanceof PoolEvent.Refused(var _, var reason) && reason == Refusal.UNANSWERED
                    ? TIMEOUT
                    : latency();
            world.scheduler.scheduleAfter(back, () -> {
                if (start == starts) process.receive(() -> on(event));
            });
        });
    }

    private boolean isThrottled() {
        return world.cloud.hasFault(PoolInput.Kind.THROTTLES) && world.random.nextBoolean();
    }

    private PoolEvent maybeLoseResponse(SlotToken token, PoolEvent event) {
        boolean isLost = world.cloud.hasFault(PoolInput.Kind.ANSWERS_LOST) && world.random.nextBoolean();
        return isLost ? new PoolEvent.Refused(token, Refusal.UNANSWERED) : event;
    }

    /// Sends a command to an instance. Either the command or its response may be lost.
    private PoolEvent sendOrder(SlotToken token, long epoch, MachineOrder machineOrder) {
        Optional<SimulatedCloudMachine> machine = world.cloud.machine(token).filter(SimulatedCloudMachine::answers);
        boolean isLossy = world.cloud.hasFault(PoolInput.Kind.ANSWERS_LOST);
        if (machine.isEmpty() || isLossy && world.random.nextInt(20) == 0) return new PoolEvent.TimedOut(token);
        Optional<Ownership> ownership = machine.get().handleOrder(epoch, machineOrder);
        if (isLossy && world.random.nextInt(20) == 0) return new PoolEvent.TimedOut(token);
        return ownership
                .<PoolEvent>map(reported ->
                        new PoolEvent.Answered(token, reported, machine.get().use()))
                .orElseGet(() -> new PoolEvent.Outranked(machine.get().highestEpoch()));
    }

    /// Assigns an instance as the legacy pool service does. If the instance has no user tag, this method writes the
    /// user's name there. It then reads the tag back.
    private void byTags(SlotToken token, MachineOrder machineOrder) {
        if (machineOrder instanceof MachineOrder.Claim(var user)
                && world.cloud.read(token).holder().isEmpty())
            world.cloud.write(token, new Notes(true, Optional.of(user)));
        callAfter(PoolScenario.SECOND, () -> {
            if (world.cloud
                    .machine(token)
                    .filter(SimulatedCloudMachine::answers)
                    .isEmpty()) return new PoolEvent.TimedOut(token);
            Optional<UserId> holder = world.cloud.read(token).holder();
            boolean isOurs = machineOrder instanceof MachineOrder.Claim;
            Ownership ownership = machineOrder instanceof MachineOrder.Retire
                    ? new Ownership.Retired()
                    : holder.<Ownership>map(Ownership.Held::new).orElse(new Ownership.Free());
            return isOurs && holder.isEmpty()
                    ? new PoolEvent.TimedOut(token)
                    : new PoolEvent.Answered(
                            token, ownership, new ActivitySignals(Duration.ZERO, Duration.ZERO, 0, false, 0));
        });
    }

    private long latency() {
        boolean isSlow = world.cloud.hasFault(PoolInput.Kind.SLOW) && world.random.nextInt(4) == 0;
        return world.random.nextLong(2_000, isSlow ? 8 * PoolScenario.SECOND : 100_000);
    }

    private long engineLatency() {
        return world.cloud.hasFault(PoolInput.Kind.SLOW)
                ? world.random.nextLong(90 * PoolScenario.SECOND)
                : world.random.nextLong(100_000, PoolScenario.SECOND);
    }
}
