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
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolOverride;
import org.carrel.feature.pools.model.PoolPlan;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.feature.pools.service.Pools.Wanted.Given;
import org.carrel.feature.pools.service.Pools.Wanted.Waiting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pools that this node manages. Others may manage the same ones: see `PoolState`.
public final class ManagedPools implements Pools, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ManagedPools.class);
    private static final Duration BEAT = Duration.ofSeconds(5);
    /// A claim takes a moment; somebody's machine that has to be found again after a restart, some seconds.
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /// @param rules   as the settings say
    /// @param purpose as in `Pool`
    /// @param type    of its machines, as the engine calls it
    /// @param engine  closed with the pools
    public record Site(PoolRules rules, String purpose, String type, MachineEngine engine) {}

    private final PoolOverrides poolOverrides;
    private final InstantSource time;
    private final Map<String, Managed> pools = new TreeMap<>();
    private final Optional<Thread> heart;

    private record Managed(
            PoolRules settings, String purpose, PoolController manager, AdoptedMachines inherited, LastUses uses) {}

    private ManagedPools(
            List<Site> sites,
            OrderKey key,
            PoolOverrides poolOverrides,
            MachineRuns runs,
            InstantSource time,
            boolean beats)
            throws IOException, InterruptedException {
        Map<String, List<Run>> months = months(sites, runs, time);
        this.poolOverrides = poolOverrides;
        this.time = time;
        for (Site site : sites) {
            LastUses uses = new LastUses();
            MachineAgent inside = switch (site.rules().binding()) {
                case BY_CLAIM -> new RemoteMachineAgent(key, uses, time);
                case AT_LAUNCH -> new AgentlessMachine(uses, time);
            };
            AdoptedMachines inherited =
                    new AdoptedMachines(site.engine(), uses, site.rules().idle(), time);
            String name = site.rules().name();
            PoolController manager = new PoolController(
                    new PoolController.Parts(
                            site.rules(), site.type(), site.engine(), inside, inherited, uses, runs, time),
                    months.getOrDefault(name, List.of()));
            pools.put(name, new Managed(site.rules(), site.purpose(), manager, inherited, uses));
        }
        this.heart = beats ? Optional.of(Thread.ofVirtual().name("pools").start(this::run)) : Optional.empty();
    }

    /// Read before anything begins: whoever can't know what the month has cost rents nothing, and leaves nothing open.
    private static Map<String, List<Run>> months(List<Site> sites, MachineRuns runs, InstantSource time)
            throws IOException, InterruptedException {
        try {
            Map<String, List<Run>> months = new TreeMap<>();
            for (Site site : sites)
                months.put(site.rules().name(), runs.endedThisMonth(site.rules().name(), time.instant()));
            return months;
        } catch (IOException | InterruptedException | RuntimeException unread) {
            sites.forEach(site -> site.engine().close());
            throw unread;
        }
    }

    /// @param key what orders are signed with, the same for all managers of a pool
    public static ManagedPools open(
            List<Site> sites, OrderKey key, PoolOverrides poolOverrides, MachineRuns runs, InstantSource time)
            throws IOException, InterruptedException {
        return new ManagedPools(sites, key, poolOverrides, runs, time, true);
    }

    /// Nothing happens by itself: whoever has it calls `beat`.
    static ManagedPools still(
            List<Site> sites, OrderKey key, PoolOverrides poolOverrides, MachineRuns runs, InstantSource time)
            throws IOException, InterruptedException {
        return new ManagedPools(sites, key, poolOverrides, runs, time, false);
    }

    private void run() {
        try {
            while (true) {
                try {
                    beat();
                } catch (RuntimeException broken) {
                    log.error("periodic pool check failed and will run again at the next interval", broken);
                }
                Thread.sleep(BEAT);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    void beat() {
        for (Managed pool : pools.values()) {
            pool.manager().rule(choice(pool.settings()).applyTo(pool.settings()));
            if (choice(pool.settings()).draining()) retireFree(pool);
            pool.manager().beat();
        }
    }

    boolean isBusy() {
        return pools.values().stream().anyMatch(pool -> pool.manager().isBusy());
    }

    private static void retireFree(Managed pool) {
        for (Slot slot : pool.manager().sight().state().slots())
            if (slot.state() instanceof SlotState.Ready
                    || slot.state() instanceof SlotState.Stopped
                    || slot.state() instanceof SlotState.Booting booting
                            && booting.bound().isEmpty()
                            && !slot.notes().ready()) pool.manager().tell(new PoolEvent.Retire(slot.number(), false));
    }

    private PoolOverride choice(PoolRules settings) {
        return poolOverrides.of(settings.name());
    }

    @Override
    public Heard all() {
        List<Pool> all = new ArrayList<>();
        for (Managed pool : pools.values()) {
            PoolController.Sight sight = pool.manager().sight();
            PoolState state = sight.state();
            PoolOverride chosen = choice(pool.settings());
            all.add(new Pool(
                    sight.rules(),
                    pool.purpose(),
                    chosen.sizeFor(pool.settings()).minFree(),
                    Stream.concat(
                                    state.slots().stream().map(slot -> place(sight, slot)),
                                    pool.inherited().places().stream())
                            .toList(),
                    plan(pool.manager()),
                    state.spent(time.instant()),
                    chosen.draining(),
                    sight.isListed() && pool.inherited().isKnown()));
        }
        return new Heard(all, List.of());
    }

    private static PoolPlan plan(PoolController manager) {
        PoolPlan plan = manager.sight().state().plan();
        return manager.trouble()
                .map(why -> new PoolPlan(
                        plan.warm(),
                        plan.because(),
                        plan.free(),
                        plan.coming(),
                        Optional.of("could not list the cloud provider's machines: " + why)))
                .orElse(plan);
    }

    private static Place place(PoolController.Sight sight, Slot slot) {
        Optional<Rented> machine = slot.state() instanceof SlotState.Taken taken
                ? Optional.ofNullable(sight.machines().get(taken.token())).map(Found::rented)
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
    public Wanted want(String name, UserId user) throws IOException, InterruptedException {
        Managed pool = pool(name);
        if (!pool.inherited().isKnown(PATIENCE))
            throw new IOException("still waiting for the cloud provider to list the"
                    + " machines that the previous pool service launched");
        Optional<Place> inherited = pool.inherited().of(user);
        if (inherited.isPresent()) return new Given(inherited.get());
        if (choice(pool.settings()).draining() && !has(pool.manager(), user))
            return new Waiting(1, "this pool is no longer assigning machines");
        Optional<SlotToken> given = given(pool.manager(), user);
        PoolController.Sight sight = pool.manager().sight();
        return given.flatMap(token -> placeOf(sight, token))
                .<Wanted>map(Given::new)
                .orElseGet(() -> waiting(sight, user));
    }

    private static Optional<SlotToken> given(PoolController manager, UserId user)
            throws IOException, InterruptedException {
        CompletableFuture<Optional<SlotToken>> given = manager.want(user);
        try {
            return given.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException later) {
            given.cancel(false);
            return Optional.empty();
        } catch (ExecutionException | CancellationException closed) {
            throw new IOException("the pool's manager has stopped", closed);
        }
    }

    private static boolean has(PoolController manager, UserId user) {
        PoolController.Sight sight = manager.sight();
        return sight.state().slots().stream()
                .anyMatch(slot -> place(sight, slot).user().filter(user::equals).isPresent());
    }

    private static Optional<Place> placeOf(PoolController.Sight sight, SlotToken token) {
        return sight.state().slots().stream()
                .filter(slot -> slot.state() instanceof SlotState.Taken taken
                        && taken.token().equals(token))
                .map(slot -> place(sight, slot))
                .findFirst();
    }

    private static Waiting waiting(PoolController.Sight sight, UserId user) {
        int place = sight.state().place(user).orElse(1);
        if (!sight.isListed()) return new Waiting(place, "the cloud provider has not listed the pool's machines yet");
        boolean isComing = sight.state().slots().stream()
                .anyMatch(slot -> slot.state() instanceof SlotState.Launching
                        || slot.state() instanceof SlotState.Booting booting && booting.isOurs());
        String why = isComing
                ? "a machine is starting"
                : sight.state().plan().hindrance().orElse("looking for an available machine");
        return new Waiting(place, why);
    }

    @Override
    public void giveBack(String name, UserId user) throws IOException {
        AdoptedMachines inherited = pool(name).inherited();
        Optional<Place> older = inherited.of(user);
        if (older.isPresent()) inherited.end(older.get(), user + " released the machine");
        PoolController manager = pool(name).manager();
        manager.tell(new PoolEvent.Done(user));
        // one that never was ready holds nobody's work
        for (Slot slot : manager.sight().state().slots())
            if (slot.state() instanceof SlotState.Booting booting
                    && booting.bound().filter(user::equals).isPresent()
                    && !slot.notes().ready()) manager.tell(new PoolEvent.Retire(slot.number(), true));
    }

    @Override
    public void used(String name, UserId user) {
        Managed pool = pools.get(name);
        if (pool == null) return;
        for (Slot slot : pool.manager().sight().state().slots())
            if (slot.state() instanceof SlotState.Assigned assigned
                    && assigned.user().equals(user)) pool.uses().saw(assigned.token(), time.instant());
        pool.inherited().of(user).ifPresent(place -> pool.inherited().used(place));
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

    /// Waits for the new rules to take effect, so that the response shows the new numbers.
    private void applyNow(PoolRules settings) throws IOException, InterruptedException {
        PoolRules rules = choice(settings).applyTo(settings);
        try {
            pool(settings.name()).manager().rule(rules).get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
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
            if (now) pool.inherited().end(inherited.get(), "an administrator retired the machine");
            return;
        }
        if (pool.manager().sight().state().slots().stream().noneMatch(it -> it.number() == slot))
            throw new IllegalArgumentException("pool " + name + " has no slot " + slot);
        pool.manager().tell(new PoolEvent.Retire(slot, now));
    }

    @Override
    public void close() {
        heart.ifPresent(Thread::interrupt);
        for (Managed pool : pools.values()) pool.manager().close();
    }
}
