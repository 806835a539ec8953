package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.pools.model.PoolRules.Cost;
import org.carrel.feature.pools.model.PoolRules.Pace;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.carrel.feature.usage.api.MachineRun;

/// Drives a pool manager's [PoolState] with a fake cloud provider and a clock that the test controls. The provider
/// lists changes without delay.
final class PoolStateFixture {
    static final Instant NOON = Instant.parse("2026-03-02T12:00:00Z");
    static final UserId ADA = new UserId("ada");
    static final UserId BEN = new UserId("ben");
    static final ActivitySignals UNUSED = new ActivitySignals(Duration.ZERO, Duration.ZERO, 0, false, 0);

    final Map<SlotToken, RentedMachine> engine = new LinkedHashMap<>();
    PoolState state;
    Instant now = NOON;
    List<PoolEffect> effects = List.of();

    PoolStateFixture(PoolRules rules) {
        state = PoolState.initial(rules, 1, List.of());
    }

    static PoolRules rules(int max, int minFree) {
        return rules(max, minFree, List.of(), Cost.NONE);
    }

    static PoolRules rules(int max, int minFree, List<ExpectedUsers> expected, Cost cost) {
        return new PoolRules(
                "r",
                max,
                minFree,
                0,
                Binding.BY_CLAIM,
                expected,
                Pace.DEFAULT,
                cost,
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2);
    }

    /// Replaces the pool manager with a new one that knows only the given runs from the ledger.
    void replaceManager(Collection<MachineRun> month) {
        state = PoolState.initial(state.rules, state.epoch() + 1, month);
    }

    PoolStateFixture on(PoolEvent event) {
        PoolState.Step step = state.on(event, now);
        state = step.next();
        effects = step.effects();
        return this;
    }

    PoolStateFixture list() {
        List<PoolEffect> first = on(new PoolEvent.Listed(List.copyOf(engine.values()), now)).effects;
        List<PoolEffect> all = new ArrayList<>(first);
        all.addAll(on(new PoolEvent.Tick()).effects);
        effects = all;
        return this;
    }

    PoolStateFixture advance(Duration time) {
        now = now.plus(time);
        return on(new PoolEvent.Tick());
    }

    <T extends PoolEffect> List<T> effectsOf(Class<T> kind) {
        return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /// Completes the launches that the last step requested, and returns their tokens.
    List<SlotToken> completeLaunches() {
        List<SlotToken> tokens = new ArrayList<>();
        for (PoolEffect.Launch launch : effectsOf(PoolEffect.Launch.class)) {
            tokens.add(launch.token());
            engine.put(launch.token(), machine(launch.token(), Status.RUNNING, new Notes(false, launch.bound())));
        }
        for (SlotToken token : tokens) on(new PoolEvent.Launched(token, Status.RUNNING));
        return tokens;
    }

    RentedMachine machine(SlotToken token, Status status, Notes notes) {
        boolean isOver = status == Status.ENDED;
        return new RentedMachine(token, status, now, isOver ? Optional.of(now) : Optional.empty(), notes, false);
    }

    void ended(SlotToken token, boolean wasReady) {
        RentedMachine machine = engine.get(token);
        engine.put(
                token,
                new RentedMachine(
                        token,
                        Status.ENDED,
                        machine.began(),
                        Optional.of(now),
                        new Notes(wasReady, Optional.empty()),
                        machine.isOutdated()));
    }

    /// Restarts the pool manager with a different machine image.
    void changeImage() {
        engine.replaceAll((token, machine) ->
                new RentedMachine(token, machine.standing(), machine.began(), machine.until(), machine.notes(), true));
        replaceManager(List.of());
        list();
    }

    PoolStateFixture report(SlotToken token, Ownership ownership) {
        return report(token, ownership, UNUSED);
    }

    PoolStateFixture report(SlotToken token, Ownership ownership, ActivitySignals use) {
        return on(new PoolEvent.Answered(token, ownership, use));
    }

    /// Launches the machines that the pool requests and reports them as ready.
    List<SlotToken> warm() {
        list();
        List<SlotToken> tokens = completeLaunches();
        for (SlotToken token : tokens) report(token, new Ownership.Free());
        return tokens;
    }

    List<MachineOrder> orders(SlotToken token) {
        return effectsOf(PoolEffect.SendOrder.class).stream()
                .filter(effect -> effect.token().equals(token))
                .map(PoolEffect.SendOrder::order)
                .toList();
    }
}
