package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.pools.model.Rental;
import org.carrel.feature.pools.model.Slot;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.ec2.Ec2Engine;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.Stores;
import org.carrel.support.ec2.FakeEc2;
import org.carrel.support.ec2.FakeInstance;

/// One pool on a fake EC2, and as many managers as are wanted. Time passes in turns of five seconds, each when all that
/// was asked in the one before has been answered.
final class PoolHouse implements AutoCloseable {
    static final String POOL = "lab";
    private static final Duration TURN = Duration.ofSeconds(5);

    /// No slot's round turns within hours of it.
    private volatile Instant now = Instant.ofEpochSecond(40_000L * 43_200 + 20_000);

    final InstantSource time = () -> now;
    final FakeEc2 ec2 = new FakeEc2(time);
    private final PoolRules rules;
    private final String userData;
    private String image = "ami-1";
    final ReplicatedStore store = Stores.inMemory(time);
    private final PoolOverrides poolOverrides = new PoolOverrides(store.map(PoolOverrides.TYPE));
    private final List<ManagedPools> managers = new ArrayList<>();
    final Ledger ledger = new Ledger();

    static PoolHouse warm(int minFree, int max) throws Exception {
        return new PoolHouse(minFree, max, 0, Binding.BY_CLAIM);
    }

    /// one that is too many is switched off
    static PoolHouse resting(int minFree, int max) throws Exception {
        return new PoolHouse(minFree, max, 1, Binding.BY_CLAIM);
    }

    /// without an agent inside
    static PoolHouse cold(int max) throws Exception {
        return new PoolHouse(0, max, 0, Binding.AT_LAUNCH);
    }

    private PoolHouse(int minFree, int max, int stopped, Binding binding) throws Exception {
        System.setProperty("aws.accessKeyId", "AKIATEST");
        System.setProperty("aws.secretAccessKey", "secret");
        ec2.boot(Duration.ofSeconds(60));
        this.userData = binding == Binding.BY_CLAIM
                ? "ExecStart=/opt/carrel/carrel inside --token {token} --key {key} --web 1 --port 1\n"
                : "";
        this.rules = new PoolRules(
                POOL,
                max,
                minFree,
                stopped,
                binding,
                List.of(),
                PoolRules.Pace.DEFAULT,
                PoolRules.Cost.NONE,
                new IdlePolicy(Optional.of(Duration.ofMinutes(30)), Duration.ofMinutes(5), Optional.empty()),
                EngineGuarantees.EC2);
        begin();
    }

    /// One more manager, or one after a restart.
    ManagedPools begin() throws Exception {
        return begin(new OrderKey(new byte[OrderKey.SEED_BYTES]));
    }

    ManagedPools begin(OrderKey key) throws Exception {
        Rental rental = new Rental(
                POOL,
                "rstudio",
                "eu-west-1",
                image,
                "t3.large",
                "lab-key",
                List.of("sg-1"),
                "",
                "",
                userData,
                key.open(),
                Map.of("Project", "x"),
                false,
                ec2.webPort(),
                rules.binding() == Binding.BY_CLAIM ? Optional.of(ec2.agentPort()) : Optional.empty(),
                true,
                Optional.of(ec2.endpoint().toString()));
        ManagedPools pools = ManagedPools.still(
                List.of(new ManagedPools.Site(rules, "rstudio", "t3.large", new Ec2Engine(rental, time))),
                key,
                poolOverrides,
                ledger,
                time);
        managers.add(pools);
        return pools;
    }

    /// the one that began last
    ManagedPools pools() {
        return managers.getLast();
    }

    void resize(int minFree, int max) throws Exception {
        pools().resize(POOL, Optional.of(minFree), Optional.of(max));
    }

    /// It dies without a word.
    void kill(ManagedPools manager) {
        managers.remove(manager);
        manager.close();
    }

    void restart() throws Exception {
        kill(pools());
        begin();
    }

    /// The manager begins again with another image in its settings.
    void restart(String image) throws Exception {
        this.image = image;
        restart();
    }

    void turn() {
        now = now.plus(TURN);
        ec2.live();
        managers.forEach(ManagedPools::beat);
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (managers.stream().anyMatch(ManagedPools::isBusy)) {
            if (System.nanoTime() > deadline) throw new AssertionError("a manager isn't done with its calls");
            LockSupport.parkNanos(1_000_000);
        }
    }

    void pass(Duration time) {
        for (Instant end = now.plus(time); now.isBefore(end); ) turn();
    }

    void until(String what, Duration within, Callable<Boolean> condition) throws Exception {
        for (Instant end = now.plus(within); !condition.call(); turn())
            if (!now.isBefore(end)) throw new AssertionError("not within " + within + ": " + what + "\n" + told());
    }

    /// Time goes on while somebody waits for the answer.
    Pools.Wanted want(ManagedPools manager, String user) throws Exception {
        FutureTask<Pools.Wanted> asked = new FutureTask<>(() -> manager.want(POOL, new UserId(user)));
        Thread.ofVirtual().start(asked);
        long began = System.nanoTime();
        while (!asked.isDone()) {
            LockSupport.parkNanos(1_000_000);
            if (System.nanoTime() - began > Duration.ofMillis(200).toNanos()) turn();
        }
        return asked.get();
    }

    /// As the older service's clients do: again and again until there is one.
    Pools.Place get(String user) throws Exception {
        return get(pools(), user);
    }

    Pools.Place get(ManagedPools manager, String user) throws Exception {
        for (int tries = 0; tries < 60; tries++) {
            if (want(manager, user) instanceof Pools.Wanted.Given(var place)) return place;
            pass(Duration.ofSeconds(20));
        }
        throw new AssertionError(user + " got none\n" + told());
    }

    static String id(Pools.Place place) {
        return place.machine().orElseThrow().id();
    }

    FakeInstance machine(Pools.Place place) {
        return ec2.instances().stream()
                .filter(instance -> instance.id().equals(id(place)))
                .findFirst()
                .orElseThrow();
    }

    String plan() {
        return pools().all().pools().getFirst().plan().sentence();
    }

    long count(String word) {
        return pools().all().pools().getFirst().slots().stream()
                .filter(place -> place.state().word().equals(word))
                .count();
    }

    String told() {
        StringBuilder told = new StringBuilder();
        for (ManagedPools manager : managers) {
            Pools.Pool pool = manager.all().pools().getFirst();
            told.append(pool.plan().sentence()).append('\n');
            pool.slots().forEach(place -> told.append("  ").append(place).append('\n'));
        }
        for (FakeInstance instance : ec2.instances())
            told.append(instance.id())
                    .append(' ')
                    .append(instance.state())
                    .append(' ')
                    .append(instance.tags())
                    .append('\n');
        return told.toString();
    }

    @Override
    public void close() {
        managers.forEach(ManagedPools::close);
        ec2.close();
    }

    /// What a ledger is told.
    static final class Ledger implements MachineRuns {
        final Set<PoolEffect.Run> runs = new HashSet<>();
        final List<PoolEffect.Waited> waits = new CopyOnWriteArrayList<>();

        @Override
        public synchronized void enter(PoolEffect.Run run, String type, long hourCost) {
            runs.add(run);
        }

        @Override
        public void saw(String pool, Collection<Slot> slots, String type, long hourCost, Instant now) {}

        @Override
        public synchronized void came(String pool, PoolEffect.Waited wait, String type) {
            waits.add(wait);
        }

        @Override
        public synchronized List<PoolEffect.Run> endedThisMonth(String pool, Instant now) throws IOException {
            return List.copyOf(runs);
        }
    }
}
