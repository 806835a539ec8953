package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.base.simulation.Life;
import org.carrel.domain.idle.UseSignals;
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
import org.carrel.feature.pools.model.SlotToken;

/// The shell around the pool's manager: a process with a wrong clock, that dies and stands still, and whose calls take
/// their time.
final class SimulatedManager {
    private static final long BEAT = 10 * PoolScenario.SECOND;
    private static final long TIMEOUT = 10 * PoolScenario.SECOND;

    final Life life;
    final int number;
    private final PoolWorld world;
    private final long skew;
    private long starts;
    private PoolRules rules;
    private PoolState state;

    SimulatedManager(PoolWorld world, int number) {
        this.world = world;
        this.number = number;
        this.life = new Life(world.agenda);
        this.skew = world.random.nextLong(-10, 10) * PoolScenario.SECOND;
        this.rules = world.rules();
        this.state = PoolState.beginning(rules, 0, world.ledger.values());
    }

    PoolState state() {
        return state;
    }

    /// that it follows
    PoolRules rules() {
        return rules;
    }

    void start(long epoch) {
        starts++;
        life.start();
        world.note("begins", number, epoch);
        rules = world.rules();
        state = PoolState.beginning(rules, epoch, world.ledger.values());
        beat();
    }

    void kill() {
        starts++;
        life.kill();
    }

    /// As `ManagedPools` does it.
    private void beat() {
        if (!rules.equals(world.rules())) {
            rules = world.rules();
            on(new PoolEvent.Ruled(rules));
        }
        if (world.isDrained()) retireFree();
        Instant asked = wall();
        after(latency(), () -> new PoolEvent.Listed(world.cloud.list(), asked));
        on(new PoolEvent.Tick());
        life.in(BEAT, this::beat);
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

    private Instant wall() {
        return PoolWorld.DAWN.plusNanos((world.agenda.now() + skew) * 1000);
    }

    void on(PoolEvent event) {
        if (state.outranked().isPresent()) return;
        if (event instanceof PoolEvent.Wanted(var user) && world.isDrained() && !has(user)) return;
        PoolState.Step step = state.on(event, wall());
        world.invariants.decided(this, event, state, step);
        state = step.next();
        if (!(event instanceof PoolEvent.Tick || event instanceof PoolEvent.Listed)) world.note("hears", number, event);
        for (PoolEffect effect : step.effects()) {
            world.note("does", number, effect);
            carryOut(effect);
        }
        state.outranked().ifPresent(this::beginAgain);
    }

    private void beginAgain(long epoch) {
        long start = starts;
        world.agenda.in(world.random.nextLong(5, 90) * PoolScenario.SECOND, () -> {
            if (start == starts) start(epoch + 1);
        });
    }

    private void carryOut(PoolEffect effect) {
        Cloud cloud = world.cloud;
        switch (effect) {
            case PoolEffect.Launch(var token, var bound, var decided) ->
                after(callTakes(), () -> answer(token, cloud.launch(token, bound, decided)));
            case PoolEffect.Start(var token) ->
                world.agenda.in(callTakes(), () -> {
                    if (!isThrottled()) cloud.start(token);
                });
            case PoolEffect.Terminate(var token, var _) ->
                world.agenda.in(callTakes(), () -> {
                    if (!isThrottled()) cloud.terminate(token);
                });
            case PoolEffect.Tag(var token, var notes) ->
                world.agenda.in(callTakes(), () -> {
                    if (!isThrottled()) cloud.write(token, notes);
                });
            case PoolEffect.Tell(var token, var epoch, var machineOrder) -> {
                if (world.scenario.byTags()) byTags(token, machineOrder);
                else after(latency(), () -> tell(token, epoch, machineOrder));
            }
            case PoolEffect.Given(var user, var token, var waited) -> world.users.given(user, token, waited);
            case PoolEffect.Waited _ -> {}
            case PoolEffect.Enter(var run) -> world.ledger.put(run.token() + " " + run.from(), run);
        }
    }

    /// What a call comes to is known `delay` later, if this process still lives then. The call itself has taken place.
    private void after(long delay, Supplier<PoolEvent> call) {
        long start = starts;
        world.agenda.in(delay, () -> {
            PoolEvent event = call.get();
            long back = event instanceof PoolEvent.Silent
                            || event instanceof PoolEvent.Refused(var _, var why) && why == Refusal.UNANSWERED
                    ? TIMEOUT
                    : latency();
            world.agenda.in(back, () -> {
                if (start == starts) life.receive(() -> on(event));
            });
        });
    }

    private boolean isThrottled() {
        return world.cloud.is(PoolInput.Kind.THROTTLES) && world.random.nextBoolean();
    }

    private PoolEvent answer(SlotToken token, PoolEvent event) {
        boolean isLost = world.cloud.is(PoolInput.Kind.ANSWERS_LOST) && world.random.nextBoolean();
        return isLost ? new PoolEvent.Refused(token, Refusal.UNANSWERED) : event;
    }

    /// Each order may be lost on its way, or its answer.
    private PoolEvent tell(SlotToken token, long epoch, MachineOrder machineOrder) {
        Optional<CloudMachine> machine = world.cloud.machine(token).filter(CloudMachine::answers);
        boolean isLossy = world.cloud.is(PoolInput.Kind.ANSWERS_LOST);
        if (machine.isEmpty() || isLossy && world.random.nextInt(20) == 0) return new PoolEvent.Silent(token);
        Optional<Ownership> ownership = machine.get().told(epoch, machineOrder);
        if (isLossy && world.random.nextInt(20) == 0) return new PoolEvent.Silent(token);
        return ownership
                .<PoolEvent>map(told ->
                        new PoolEvent.Answered(token, told, machine.get().use()))
                .orElseGet(() -> new PoolEvent.Outranked(machine.get().highest()));
    }

    /// What the older service did: who finds no name on a machine writes one there, and it is theirs when they read it
    /// afterwards.
    private void byTags(SlotToken token, MachineOrder machineOrder) {
        if (machineOrder instanceof MachineOrder.Claim(var user)
                && world.cloud.read(token).holder().isEmpty())
            world.cloud.write(token, new Notes(true, Optional.of(user)));
        after(PoolScenario.SECOND, () -> {
            if (world.cloud.machine(token).filter(CloudMachine::answers).isEmpty()) return new PoolEvent.Silent(token);
            Optional<UserId> holder = world.cloud.read(token).holder();
            boolean isOurs = machineOrder instanceof MachineOrder.Claim;
            Ownership ownership = machineOrder instanceof MachineOrder.Retire
                    ? new Ownership.Retired()
                    : holder.<Ownership>map(Ownership.Held::new).orElse(new Ownership.Free());
            return isOurs && holder.isEmpty()
                    ? new PoolEvent.Silent(token)
                    : new PoolEvent.Answered(
                            token, ownership, new UseSignals(Duration.ZERO, Duration.ZERO, 0, false, 0));
        });
    }

    private long latency() {
        boolean isSlow = world.cloud.is(PoolInput.Kind.SLOW) && world.random.nextInt(4) == 0;
        return world.random.nextLong(2_000, isSlow ? 8 * PoolScenario.SECOND : 100_000);
    }

    private long callTakes() {
        return world.cloud.is(PoolInput.Kind.SLOW)
                ? world.random.nextLong(90 * PoolScenario.SECOND)
                : world.random.nextLong(100_000, PoolScenario.SECOND);
    }
}
