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
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.PoolPlan;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.service.Pools;

/// One in-memory pool whose machines boot instantly. Each assigned machine is replaced until the pool reaches its
/// maximum size.
public final class FakePools implements Pools {
    private static final Instant NOW = FakeAgent.NOW;

    private final Optional<URI> web;
    private final List<Place> slots = new ArrayList<>();
    private PoolRules rules;
    private boolean draining;
    private int launched;
    /// The users for whom activity was reported, in order.
    public final List<UserId> used = new CopyOnWriteArrayList<>();

    /// The number of further listings that lack machine owners, as after a restart of the pool manager. The slots
    /// appear empty at first, and as booting without a user in the last such listing.
    public final AtomicInteger incompleteListings = new AtomicInteger();

    /// The number of calls that listed all pools.
    public final AtomicInteger listCalls = new AtomicInteger();

    /// The managers of other pools that are reported as unreachable.
    public volatile List<NodeName> unreachableManagers = List.of();

    /// Whether assigned machines are reported as still booting, like machines that are launched on demand.
    public volatile boolean booting;

    /// The pool's purpose, which defaults to its name.
    public volatile String purpose;

    /// Whether the pool's manager is unreachable.
    public volatile boolean unreachable;

    /// @param web the address of every machine's web server, or empty if the machines have none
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
    public synchronized Listing all() throws IOException {
        listCalls.incrementAndGet();
        requireReachable();
        PoolPlan poolPlan = new PoolPlan(
                rules.minFree(), "at least " + rules.minFree() + " always are", free(), 0, Optional.empty());
        int before = incompleteListings.getAndUpdate(left -> Math.max(0, left - 1));
        List<Place> shown = slots.stream()
                .map(this::present)
                .map(slot -> before == 0 ? slot : before == 1 ? withoutOwner(slot) : empty(slot))
                .toList();
        return new Listing(
                List.of(new Pool(rules, purpose, rules.minFree(), shown, poolPlan, 12_340_000, draining, before < 2)),
                unreachableManagers);
    }

    private Place present(Place slot) {
        return booting && slot.state() instanceof SlotState.Assigned assigned
                ? new Place(slot.number(), assigned.boot(slot.user(), NOW), slot.machine())
                : slot;
    }

    private static Place empty(Place slot) {
        return new Place(slot.number(), new SlotState.Empty(), Optional.empty());
    }

    private static Place withoutOwner(Place slot) {
        return slot.state() instanceof SlotState.Taken taken
                ? new Place(slot.number(), taken.boot(Optional.empty(), NOW), slot.machine())
                : slot;
    }

    @Override
    public synchronized Wanted requestMachine(String pool, UserId user) throws IOException {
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
        return new Wanted.Waiting(1, Message.plain("all machines are in use"));
    }

    private static SlotState assigned(SlotState.Ready ready, UserId user) {
        return new SlotState.Assigned(
                ready.token(), user, NOW, new IdleVerdict.Keep("used just now", NOW.plus(Duration.ofHours(2))));
    }

    @Override
    public synchronized void releaseMachine(String pool, UserId user) throws IOException {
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
                Optional.of(new MachineDetails(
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
        requireReachable();
        if (!pool.equals(rules.name())) throw new IllegalArgumentException("there is no pool \"" + pool + "\"");
    }

    private void requireReachable() throws IOException {
        if (unreachable) throw new IOException("n1 is silent");
    }
}
