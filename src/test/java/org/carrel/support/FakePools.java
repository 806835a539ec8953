package org.carrel.support;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.PoolPlan;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools;

/// One pool in memory. Its machines boot in no time, and are refilled behind each user up to its size.
public final class FakePools implements Pools {
    private static final Instant NOW = FakeAgent.NOW;

    private final Optional<URI> web;
    private final List<Place> slots = new ArrayList<>();
    private PoolRules rules;
    private boolean draining;
    private int launched;
    /// who did something on a machine, in order
    public final List<UserId> used = new CopyOnWriteArrayList<>();

    /// so many times more its manager, which has just begun, can't say whose a machine is: it hasn't seen the engine's
    /// list, and at last the machines themselves haven't answered
    public final AtomicInteger unheard = new AtomicInteger();

    /// how often it was asked for everything
    public final AtomicInteger asked = new AtomicInteger();

    /// who manages other pools and doesn't answer
    public volatile List<NodeName> others = List.of();

    /// users' machines aren't ready yet, as those that are launched for who asks
    public volatile boolean booting;

    /// its name, unless the test gives it another
    public volatile String purpose;

    /// its manager doesn't answer
    public volatile boolean silent;

    /// @param web where every machine's web server is, for those that have one
    public FakePools(String name, int minFree, int max, Optional<URI> web) {
        this.web = web;
        purpose = name;
        rules = rules(name, minFree, max);
        refill();
    }

    private static PoolRules rules(String name, int minFree, int max) {
        return new PoolRules(
                name,
                max,
                minFree,
                0,
                PoolRules.Binding.BY_CLAIM,
                List.of(),
                PoolRules.Pace.DEFAULT,
                new PoolRules.Cost(100_000, Optional.of(50_000_000L)),
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2);
    }

    @Override
    public synchronized Heard all() throws IOException {
        asked.incrementAndGet();
        answer();
        PoolPlan poolPlan = new PoolPlan(
                rules.minFree(), "at least " + rules.minFree() + " always are", free(), 0, Optional.empty());
        int before = unheard.getAndUpdate(left -> Math.max(0, left - 1));
        List<Place> shown = slots.stream()
                .map(this::present)
                .map(slot -> before == 0 ? slot : before == 1 ? unheard(slot) : empty(slot))
                .toList();
        return new Heard(
                List.of(new Pool(rules, purpose, rules.minFree(), shown, poolPlan, 12_340_000, draining, before < 2)),
                others);
    }

    private Place present(Place slot) {
        return booting && slot.state() instanceof SlotState.Assigned assigned
                ? new Place(slot.number(), assigned.boot(slot.user(), NOW), slot.machine())
                : slot;
    }

    private static Place empty(Place slot) {
        return new Place(slot.number(), new SlotState.Empty(), Optional.empty());
    }

    private static Place unheard(Place slot) {
        return slot.state() instanceof SlotState.Taken taken
                ? new Place(slot.number(), taken.boot(Optional.empty(), NOW), slot.machine())
                : slot;
    }

    @Override
    public synchronized Wanted want(String pool, UserId user) throws IOException {
        check(pool);
        for (Place slot : slots)
            if (slot.state() instanceof SlotState.Assigned assigned
                    && assigned.user().equals(user)) return new Wanted.Given(present(slot));
        for (Place slot : slots)
            if (!draining && slot.state() instanceof SlotState.Ready ready) {
                Place given = new Place(slot.number(), assigned(ready, user), slot.machine());
                slots.set(slot.number() - 1, given);
                refill();
                return new Wanted.Given(present(given));
            }
        return new Wanted.Waiting(1, "all machines are in use");
    }

    private static SlotState assigned(SlotState.Ready ready, UserId user) {
        return new SlotState.Assigned(
                ready.token(), user, NOW, new IdleVerdict.Keep("used just now", NOW.plus(Duration.ofHours(2))));
    }

    @Override
    public synchronized void giveBack(String pool, UserId user) throws IOException {
        check(pool);
        for (Place slot : List.copyOf(slots))
            if (slot.state() instanceof SlotState.Assigned assigned
                    && assigned.user().equals(user)) empty(slot.number());
    }

    @Override
    public void used(String pool, UserId user) {
        used.add(user);
    }

    @Override
    public synchronized void resize(String pool, Optional<Integer> minFree, Optional<Integer> max) throws IOException {
        check(pool);
        rules = rules(pool, minFree.orElse(rules.minFree()), max.orElse(rules.max()));
        refill();
    }

    @Override
    public synchronized void drain(String pool, boolean on) throws IOException {
        check(pool);
        draining = on;
    }

    @Override
    public synchronized void retire(String pool, int slot, boolean now) throws IOException {
        check(pool);
        if (now || !(slots.get(slot - 1).state() instanceof SlotState.Assigned)) empty(slot);
    }

    private void empty(int slot) {
        slots.set(slot - 1, new Place(slot, new SlotState.Empty(), Optional.empty()));
        refill();
    }

    private void refill() {
        while (slots.size() < rules.max())
            slots.add(new Place(slots.size() + 1, new SlotState.Empty(), Optional.empty()));
        for (int i = 0; i < rules.max() && free() < rules.minFree(); i++)
            if (slots.get(i).state() instanceof SlotState.Empty) slots.set(i, launched(i + 1));
    }

    private Place launched(int slot) {
        launched++;
        SlotToken token = new SlotToken(rules.name(), slot, new Generation(0, launched));
        return new Place(
                slot,
                new SlotState.Ready(token, NOW),
                Optional.of(new Rented(
                        "i-%04x".formatted(launched),
                        "t3.large",
                        NOW,
                        web,
                        Optional.of("LambdaInstance"),
                        Map.of("Team", "stats"))));
    }

    private int free() {
        return (int) slots.stream()
                .filter(slot -> slot.state() instanceof SlotState.Ready)
                .count();
    }

    private void check(String pool) throws IOException {
        answer();
        if (!pool.equals(rules.name())) throw new IllegalArgumentException("there is no pool \"" + pool + "\"");
    }

    private void answer() throws IOException {
        if (silent) throw new IOException("n1 is silent");
    }
}
