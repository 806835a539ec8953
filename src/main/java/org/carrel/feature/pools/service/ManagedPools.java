package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolOverride;
import org.carrel.feature.pools.model.PoolPlan;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.service.Pools.Wanted.Given;
import org.carrel.feature.pools.service.Pools.Wanted.Waiting;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.MachineRuns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pools that this node manages. Other nodes may manage the same pools; see `PoolState`.
public final class ManagedPools implements Pools, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ManagedPools.class);
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(5);
    /// The timeout for pool requests. Assigning a free machine is quick. After Carrel restarts, however, finding a
    /// user's existing machine takes several seconds.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// @param rules the rules from the settings
    /// @param purpose the name by which the legacy pool service's clients request the pool
    /// @param type the cloud provider's instance type
    /// @param engine the cloud provider's client, which is closed together with the pools
    public record PoolDefinition(PoolRules rules, String purpose, String type, MachineEngine engine) {}

    private final PoolOverrides poolOverrides;
    private final InstantSource time;
    private final Map<String, Managed> pools = new TreeMap<>();
    private final Loop ticker = Loop.every("pools", TICK_INTERVAL, this::tick);

    private record Managed(
            PoolRules settings,
            String purpose,
            PoolController manager,
            AdoptedMachines inherited,
            MachineActivity uses) {}

    /// @param key the key that signs commands, which must be the same for all managers of a pool
    public ManagedPools(
            List<PoolDefinition> definitions,
            OrderKey key,
            PoolOverrides poolOverrides,
            MachineRuns runs,
            InstantSource time)
            throws IOException, InterruptedException {
        Map<String, List<MachineRun>> months = readMonthlyRuns(definitions, runs, time);
        this.poolOverrides = poolOverrides;
        this.time = time;
        for (PoolDefinition definition : definitions) {
            PoolRules rules = definition.rules();
            MachineActivity uses = new MachineActivity();
            MachineAgent agent = switch (rules.binding()) {
                case BY_CLAIM -> new RemoteMachineAgent(key, uses, time);
                case AT_LAUNCH -> new AgentlessMachine(uses, time);
            };
            AdoptedMachines inherited = new AdoptedMachines(definition.engine(), uses, rules.idle(), time);
            PoolController.Parts parts = new PoolController.Parts(
                    rules, definition.type(), definition.engine(), agent, inherited, uses, runs, time);
            PoolController manager = new PoolController(parts, months.getOrDefault(rules.name(), List.of()));
            pools.put(rules.name(), new Managed(rules, definition.purpose(), manager, inherited, uses));
        }
    }

    /// Reads from the usage ledger how long each pool's machines have run this month. No machine may be launched
    /// while the month's cost is unknown. If reading fails, this method therefore closes all cloud provider
    /// clients.
    private static Map<String, List<MachineRun>> readMonthlyRuns(
            List<PoolDefinition> definitions, MachineRuns runs, InstantSource time)
            throws IOException, InterruptedException {
        try {
            Map<String, List<MachineRun>> months = new TreeMap<>();
            for (PoolDefinition definition : definitions)
                months.put(
                        definition.rules().name(),
                        runs.endedThisMonth(definition.rules().name(), time.instant()));
            return months;
        } catch (IOException | InterruptedException | RuntimeException unread) {
            definitions.forEach(definition -> definition.engine().close());
            throw unread;
        }
    }

    /// Starts the thread that calls `tick` periodically.
    public ManagedPools start() {
        ticker.start();
        return this;
    }

    void tick() {
        for (Managed pool : pools.values()) {
            pool.manager().applyRules(overrideOf(pool.settings()).applyTo(pool.settings()));
            if (overrideOf(pool.settings()).draining()) retireFree(pool);
            pool.manager().tick();
        }
    }

    boolean isBusy() {
        return pools.values().stream().anyMatch(pool -> pool.manager().isBusy());
    }

    private static void retireFree(Managed pool) {
        for (Slot slot : pool.manager().snapshot().state().slots())
            if (slot.state() instanceof SlotState.Ready
                    || slot.state() instanceof SlotState.Stopped
                    || slot.state() instanceof SlotState.Booting booting
                            && booting.bound().isEmpty()
                            && !slot.notes().ready())
                pool.manager().postEvent(new PoolEvent.Retire(slot.number(), false));
    }

    private PoolOverride overrideOf(PoolRules settings) {
        return poolOverrides.of(settings.name());
    }

    @Override
    public Listing all() {
        List<Pool> all = new ArrayList<>();
        for (Managed pool : pools.values()) {
            PoolController.Snapshot snapshot = pool.manager().snapshot();
            PoolState state = snapshot.state();
            PoolOverride chosen = overrideOf(pool.settings());
            all.add(new Pool(
                    snapshot.rules(),
                    pool.purpose(),
                    chosen.sizeFor(pool.settings()).minFree(),
                    Stream.concat(
                                    state.slots().stream().map(slot -> place(snapshot, slot)),
                                    pool.inherited().places().stream())
                            .toList(),
                    plan(pool.manager()),
                    state.spent(time.instant()),
                    chosen.draining(),
                    snapshot.isListed() && pool.inherited().isKnown()));
        }
        return new Listing(all, List.of());
    }

    private static PoolPlan plan(PoolController manager) {
        PoolPlan plan = manager.snapshot().state().plan();
        Optional<String> failure =
                manager.listFailure().map(reason -> "could not list the cloud provider's machines: " + reason);
        if (failure.isEmpty()) return plan;
        return new PoolPlan(plan.warm(), plan.because(), plan.free(), plan.coming(), failure.map(Message::plain));
    }

    private static Place place(PoolController.Snapshot snapshot, Slot slot) {
        Optional<MachineDetails> machine = slot.state() instanceof SlotState.Taken taken
                ? Optional.ofNullable(snapshot.machines().get(taken.token())).map(Found::rented)
                : Optional.empty();
        return new Place(slot.number(), slot.state(), machine);
    }

    private Managed pool(String name) {
        Managed pool = pools.get(name);
        if (pool == null)
            throw new IllegalArgumentException(
                    "pool \"" + name + "\" was not found; configured pools: " + String.join(", ", pools.keySet()));
        return pool;
    }

    @Override
    public Wanted requestMachine(String name, UserId user) throws IOException, InterruptedException {
        Managed pool = pool(name);
        if (!pool.inherited().isKnown(TIMEOUT))
            throw new IOException("still waiting for the cloud provider to list the"
                    + " machines that the previous pool service launched");
        Optional<Place> inherited = pool.inherited().of(user);
        if (inherited.isPresent()) return new Given(inherited.get());
        if (overrideOf(pool.settings()).draining() && !hasMachine(pool.manager(), user))
            return new Waiting(1, Message.of("machine.draining", "this pool is no longer assigning machines"));
        Optional<SlotToken> given = awaitAssignment(pool.manager(), user);
        PoolController.Snapshot snapshot = pool.manager().snapshot();
        return given.flatMap(token -> placeOf(snapshot, token))
                .<Wanted>map(Given::new)
                .orElseGet(() -> waiting(snapshot, user));
    }

    private static Optional<SlotToken> awaitAssignment(PoolController manager, UserId user)
            throws IOException, InterruptedException {
        CompletableFuture<Optional<SlotToken>> given = manager.requestMachine(user);
        try {
            return given.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException later) {
            given.cancel(false);
            return Optional.empty();
        } catch (ExecutionException | CancellationException closed) {
            throw new IOException("the pool's manager has stopped", closed);
        }
    }

    private static boolean hasMachine(PoolController manager, UserId user) {
        PoolController.Snapshot snapshot = manager.snapshot();
        return snapshot.state().slots().stream()
                .anyMatch(slot ->
                        place(snapshot, slot).user().filter(user::equals).isPresent());
    }

    private static Optional<Place> placeOf(PoolController.Snapshot snapshot, SlotToken token) {
        return snapshot.state().slots().stream()
                .filter(slot -> slot.state() instanceof SlotState.Taken taken
                        && taken.token().equals(token))
                .map(slot -> place(snapshot, slot))
                .findFirst();
    }

    private static Waiting waiting(PoolController.Snapshot snapshot, UserId user) {
        int place = snapshot.state().queuePosition(user).orElse(1);
        if (!snapshot.isListed())
            return new Waiting(
                    place,
                    Message.of("machine.not-listed", "the cloud provider has not listed the pool's machines yet"));
        boolean isComing = snapshot.state().slots().stream()
                .anyMatch(slot -> slot.state() instanceof SlotState.Launching
                        || slot.state() instanceof SlotState.Booting booting && booting.isOurs());
        Message reason = isComing
                ? Message.of("machine.starting", "a machine is starting")
                : snapshot.state()
                        .plan()
                        .pauseReason()
                        .orElse(Message.of("machine.looking", "looking for an available machine"));
        return new Waiting(place, reason);
    }

    @Override
    public void releaseMachine(String name, UserId user) throws IOException {
        AdoptedMachines inherited = pool(name).inherited();
        Optional<Place> older = inherited.of(user);
        if (older.isPresent()) inherited.terminate(older.get(), user + " released the machine");
        PoolController manager = pool(name).manager();
        manager.postEvent(new PoolEvent.Released(user));
        // A machine that never became ready holds no user data, so it can be terminated immediately.
        for (Slot slot : manager.snapshot().state().slots())
            if (slot.state() instanceof SlotState.Booting booting
                    && booting.bound().filter(user::equals).isPresent()
                    && !slot.notes().ready()) manager.postEvent(new PoolEvent.Retire(slot.number(), true));
    }

    @Override
    public void used(String name, UserId user) {
        Managed pool = pools.get(name);
        if (pool == null) return;
        for (Slot slot : pool.manager().snapshot().state().slots())
            if (slot.state() instanceof SlotState.Assigned assigned
                    && assigned.user().equals(user)) pool.uses().saw(assigned.token(), time.instant());
        pool.inherited().of(user).ifPresent(place -> pool.inherited().recordUse(place));
    }

    @Override
    public void resize(String name, Optional<Integer> minFree, Optional<Integer> max)
            throws IOException, InterruptedException {
        PoolRules settings = pool(name).settings();
        poolOverrides.resize(settings, minFree, max);
        applyNow(settings);
    }

    @Override
    public void drain(String name, boolean draining) throws IOException, InterruptedException {
        PoolRules settings = pool(name).settings();
        poolOverrides.drain(name, draining);
        applyNow(settings);
    }

    /// Applies an administrator's change to the pool and waits until it takes effect. The API response then shows
    /// the new values.
    private void applyNow(PoolRules settings) throws IOException, InterruptedException {
        PoolRules rules = overrideOf(settings).applyTo(settings);
        try {
            pool(settings.name()).manager().applyRules(rules).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | CancellationException | TimeoutException busy) {
            log.warn(
                    "could not apply an administrator's change to the pool"
                            + " immediately; the change will take effect later pool={} cause=\"{}\"",
                    settings.name(),
                    busy.toString());
        }
    }

    @Override
    public void retire(String name, int slot, boolean now) throws IOException {
        Managed pool = pool(name);
        Optional<Place> inherited = pool.inherited().places().stream()
                .filter(place -> place.number() == slot)
                .findFirst();
        if (inherited.isPresent()) {
            if (now) pool.inherited().terminate(inherited.get(), "an administrator retired the machine");
            return;
        }
        if (pool.manager().snapshot().state().slots().stream().noneMatch(it -> it.number() == slot))
            throw new IllegalArgumentException("pool " + name + " has no slot " + slot);
        pool.manager().postEvent(new PoolEvent.Retire(slot, now));
    }

    @Override
    public void close() {
        ticker.stop();
        for (Managed pool : pools.values()) pool.manager().close();
    }
}
