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
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.pools.model.PoolRules.Cost;
import org.carrel.feature.pools.model.PoolRules.Pace;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Standing;

/// A manager with an engine that lists at once what the test says, and time in the test's hand.
final class PoolDesk {
    static final Instant NOON = Instant.parse("2026-03-02T12:00:00Z");
    static final UserId ADA = new UserId("ada");
    static final UserId BEN = new UserId("ben");
    static final UseSignals UNUSED = new UseSignals(Duration.ZERO, Duration.ZERO, 0, false, 0);

    final Map<SlotToken, RentedMachine> engine = new LinkedHashMap<>();
    PoolState state;
    Instant now = NOON;
    List<PoolEffect> effects = List.of();

    PoolDesk(PoolRules rules) {
        state = PoolState.beginning(rules, 1, List.of());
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

    /// Another manager, that knows nothing.
    void successor(Collection<Run> month) {
        state = PoolState.beginning(state.rules, state.epoch() + 1, month);
    }

    PoolDesk on(PoolEvent event) {
        PoolState.Step step = state.on(event, now);
        state = step.next();
        effects = step.effects();
        return this;
    }

    PoolDesk list() {
        List<PoolEffect> first = on(new PoolEvent.Listed(List.copyOf(engine.values()), now)).effects;
        List<PoolEffect> all = new ArrayList<>(first);
        all.addAll(on(new PoolEvent.Tick()).effects);
        effects = all;
        return this;
    }

    PoolDesk pass(Duration time) {
        now = now.plus(time);
        return on(new PoolEvent.Tick());
    }

    <T extends PoolEffect> List<T> all(Class<T> kind) {
        return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /// The engine does what it was asked to launch last.
    List<SlotToken> launched() {
        List<SlotToken> tokens = new ArrayList<>();
        for (PoolEffect.Launch launch : all(PoolEffect.Launch.class)) {
            tokens.add(launch.token());
            engine.put(launch.token(), machine(launch.token(), Standing.RUNNING, new Notes(false, launch.bound())));
        }
        for (SlotToken token : tokens) on(new PoolEvent.Launched(token, Standing.RUNNING));
        return tokens;
    }

    RentedMachine machine(SlotToken token, Standing standing, Notes notes) {
        boolean isOver = standing == Standing.ENDED;
        return new RentedMachine(token, standing, now, isOver ? Optional.of(now) : Optional.empty(), notes, false);
    }

    void ended(SlotToken token, boolean wasReady) {
        RentedMachine machine = engine.get(token);
        engine.put(
                token,
                new RentedMachine(
                        token,
                        Standing.ENDED,
                        machine.began(),
                        Optional.of(now),
                        new Notes(wasReady, Optional.empty()),
                        machine.isOutdated()));
    }

    /// The manager begins again with another image.
    void newImage() {
        engine.replaceAll((token, machine) ->
                new RentedMachine(token, machine.standing(), machine.began(), machine.until(), machine.notes(), true));
        successor(List.of());
        list();
    }

    PoolDesk told(SlotToken token, Ownership ownership) {
        return told(token, ownership, UNUSED);
    }

    PoolDesk told(SlotToken token, Ownership ownership, UseSignals use) {
        return on(new PoolEvent.Answered(token, ownership, use));
    }

    /// So many are launched and get ready.
    List<SlotToken> warm() {
        list();
        List<SlotToken> tokens = launched();
        for (SlotToken token : tokens) told(token, new Ownership.Free());
        return tokens;
    }

    List<MachineOrder> orders(SlotToken token) {
        return all(PoolEffect.Tell.class).stream()
                .filter(tell -> tell.token().equals(token))
                .map(PoolEffect.Tell::order)
                .toList();
    }
}
