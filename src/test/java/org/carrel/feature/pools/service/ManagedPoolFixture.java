package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.ec2.Ec2Engine;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.usage.api.MachineObservation;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.support.Stores;
import org.carrel.support.ec2.FakeEc2;
import org.carrel.support.ec2.FakeInstance;

/// One pool on a fake EC2, with any number of pool managers. Simulated time advances in steps of five seconds, and each
/// step waits until all of its calls have completed.
final class ManagedPoolFixture implements AutoCloseable {
    static final String POOL = "lab";
    private static final Duration STEP = Duration.ofSeconds(5);

    /// The simulated time. The initial value is hours away from the next rollover of any slot's round number.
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

    static ManagedPoolFixture warm(int minFree, int max) throws Exception {
        return new ManagedPoolFixture(minFree, max, 0, Binding.BY_CLAIM);
    }

    /// Creates a warm pool that stops one surplus machine instead of terminating it.
    static ManagedPoolFixture withStoppedMachine(int minFree, int max) throws Exception {
        return new ManagedPoolFixture(minFree, max, 1, Binding.BY_CLAIM);
    }

    /// Creates a pool whose machines run no agent.
    static ManagedPoolFixture cold(int max) throws Exception {
        return new ManagedPoolFixture(0, max, 0, Binding.AT_LAUNCH);
    }

    private ManagedPoolFixture(int minFree, int max, int stopped, Binding binding) throws Exception {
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
        startManager();
    }

    /// Starts a new pool manager.
    ManagedPools startManager() throws Exception {
        return startManager(new OrderKey(new byte[OrderKey.SEED_BYTES]));
    }

    ManagedPools startManager(OrderKey key) throws Exception {
        MachineTemplate rental = new MachineTemplate(
                POOL,
                "rstudio",
                new MachineTemplate.Provider(
                        "eu-west-1", Optional.of(ec2.endpoint().toString())),
                new MachineTemplate.Instance(image, "t3.large", false),
                new MachineTemplate.Access("lab-key", List.of("sg-1"), "", ""),
                userData,
                key.publicKey(),
                Map.of("Project", "x"),
                new MachineTemplate.Ports(
                        ec2.webPort(),
                        rules.binding() == Binding.BY_CLAIM ? Optional.of(ec2.agentPort()) : Optional.empty()),
                true);
        ManagedPools pools = new ManagedPools(
                List.of(new ManagedPools.PoolDefinition(rules, "rstudio", "t3.large", new Ec2Engine(rental, time))),
                key,
                poolOverrides,
                ledger,
                time);
        managers.add(pools);
        return pools;
    }

    /// Returns the most recently started pool manager.
    ManagedPools pools() {
        return managers.getLast();
    }

    void resize(int minFree, int max) throws Exception {
        pools().resize(POOL, Optional.of(minFree), Optional.of(max));
    }

    /// Stops the pool manager abruptly, as in a crash.
    void kill(ManagedPools manager) {
        managers.remove(manager);
        manager.close();
    }

    void restart() throws Exception {
        kill(pools());
        startManager();
    }

    /// Restarts the pool manager with a different image in its settings.
    void restart(String image) throws Exception {
        this.image = image;
        restart();
    }

    void step() {
        now = now.plus(STEP);
        ec2.tick();
        managers.forEach(ManagedPools::tick);
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (managers.stream().anyMatch(ManagedPools::isBusy)) {
            if (System.nanoTime() > deadline) throw new AssertionError("a manager isn't done with its calls");
            LockSupport.parkNanos(1_000_000);
        }
    }

    void advance(Duration time) {
        for (Instant end = now.plus(time); now.isBefore(end); ) step();
    }

    void until(String what, Duration within, Callable<Boolean> condition) throws Exception {
        for (Instant end = now.plus(within); !condition.call(); step())
            if (!now.isBefore(end)) throw new AssertionError("not within " + within + ": " + what + "\n" + describe());
    }

    /// Requests a machine for the user, and advances the simulated time until the call returns.
    Pools.Wanted request(ManagedPools manager, String user) throws Exception {
        FutureTask<Pools.Wanted> asked = new FutureTask<>(() -> manager.requestMachine(POOL, new UserId(user)));
        Thread.ofVirtual().start(asked);
        long started = System.nanoTime();
        while (!asked.isDone()) {
            LockSupport.parkNanos(1_000_000);
            if (System.nanoTime() - started > Duration.ofMillis(200).toNanos()) step();
        }
        return asked.get();
    }

    /// Requests a machine repeatedly until one is assigned, as clients of the legacy service do.
    Pools.Place acquire(String user) throws Exception {
        return acquire(pools(), user);
    }

    Pools.Place acquire(ManagedPools manager, String user) throws Exception {
        for (int tries = 0; tries < 60; tries++) {
            if (request(manager, user) instanceof Pools.Wanted.Given(var place)) return place;
            advance(Duration.ofSeconds(20));
        }
        throw new AssertionError(user + " got none\n" + describe());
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

    long count(String state) {
        return pools().all().pools().getFirst().slots().stream()
                .filter(place -> place.state().word().equals(state))
                .count();
    }

    String describe() {
        StringBuilder description = new StringBuilder();
        for (ManagedPools manager : managers) {
            Pools.Pool pool = manager.all().pools().getFirst();
            description.append(pool.plan().sentence()).append('\n');
            pool.slots().forEach(place -> description.append("  ").append(place).append('\n'));
        }
        for (FakeInstance instance : ec2.instances())
            description
                    .append(instance.id())
                    .append(' ')
                    .append(instance.state())
                    .append(' ')
                    .append(instance.tags())
                    .append('\n');
        return description.toString();
    }

    @Override
    public void close() {
        managers.forEach(ManagedPools::close);
        ec2.close();
    }

    /// Records the runs and waits that the pool reports to the ledger.
    static final class Ledger implements MachineRuns {
        final Set<MachineRun> runs = new HashSet<>();
        final List<PoolEffect.RecordWait> waits = new CopyOnWriteArrayList<>();

        @Override
        public synchronized void recordRun(MachineRun run, String type, long hourCost) {
            runs.add(run);
        }

        @Override
        public void recordSlots(
                String pool, Map<Integer, MachineObservation> slots, String type, long hourCost, Instant now) {}

        @Override
        public synchronized void recordWait(
                String pool, UserId user, Instant since, Instant end, boolean given, String type) {
            waits.add(new PoolEffect.RecordWait(user, since, end, given));
        }

        @Override
        public synchronized List<MachineRun> endedThisMonth(String pool, Instant now) throws IOException {
            return List.copyOf(runs);
        }
    }
}
