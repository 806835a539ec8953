package org.carrel.feature.pools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.domain.user.UserId;
import org.carrel.base.file.AtomicFile;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngines;
import org.carrel.feature.pools.service.ManagedPools;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.feature.pools.service.PoolOverrides;
import org.carrel.feature.pools.demo.DemoMachines;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.feature.pools.service.Pools;
import org.carrel.base.Troubles.Trouble;
import org.carrel.cluster.trust.ClusterKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pools that this node's settings name. They open beside the rest, since their engines' clients are slow to load;
/// what can't open, such as a ledger that can't be read, is tried again. Until then nothing is rented.
public final class LocalPools implements Pools, AutoCloseable {
    /// by which rented machines know a node that has no cluster
    static final String OWN_KEY = "pools.key";

    private static final Logger log = LoggerFactory.getLogger(LocalPools.class);
    /// purpose of the key that orders to machines are signed with
    private static final String ORDERS = "pools";

    private static final Duration AGAIN = Duration.ofSeconds(30);
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final List<PoolSettings> managed;
    private final Path directory;
    private final PoolOverrides poolOverrides;
    private final MachineRuns runs;
    private final InstantSource time;
    private final OrderKey key;
    private final CompletableFuture<ManagedPools> opened = new CompletableFuture<>();
    /// why they couldn't be opened when it was tried last
    private volatile Optional<String> failure = Optional.empty();
    private final Thread opening;

    /// @param managed   as `managed` says
    /// @param directory the node's own
    /// @param key from [#orderKey]
    public LocalPools(
            List<PoolSettings> managed,
            Path directory,
            OrderKey key,
            PoolOverrides poolOverrides,
            MachineRuns runs,
            InstantSource time)
            throws IOException {
        this.managed = managed;
        this.directory = directory;
        this.poolOverrides = poolOverrides;
        this.runs = runs;
        this.time = time;
        this.key = key;
        this.opening = Thread.ofVirtual().name("pools-open").start(this::open);
    }

    /// @param directory the node's own
    public static OrderKey orderKey(Optional<ClusterKey> cluster, Path directory) throws IOException {
        Optional<byte[]> shared = cluster.flatMap(it -> it.derived(ORDERS));
        return new OrderKey(shared.isPresent() ? shared.get() : ownSeed(directory));
    }

    /// Those that this node may manage. Of one that isn't a gateway nobody believes where a machine is; and who
    /// was invited to be none has no key for orders either, so that agents inside machines heed the others alone.
    public static List<PoolSettings> managed(
            List<PoolSettings> pools, Optional<ClusterKey> cluster, BooleanSupplier isGateway) {
        boolean may = cluster.isEmpty()
                || isGateway.getAsBoolean() && cluster.get().derived(ORDERS).isPresent();
        return may ? pools : List.of();
    }

    /// Why it doesn't manage the others; said in the log too, since nobody may look at this node's page.
    public static List<Trouble> troubles(List<PoolSettings> pools, List<PoolSettings> managed) {
        List<Trouble> troubles = new ArrayList<>();
        for (PoolSettings pool : pools) {
            if (managed.contains(pool)) continue;
            Trouble trouble = new Trouble(
                    "pools",
                    "this node cannot manage the pool " + pool.name()
                            + " because the node does not have the gateway role",
                    "remove the pool from this node's settings, or join"
                            + " the node to the cluster again as a gateway");
            log.warn("{}; {}", trouble.what(), trouble.next());
            troubles.add(trouble);
        }
        return troubles;
    }

    /// Of a node that is alone.
    private static byte[] ownSeed(Path directory) throws IOException {
        Files.createDirectories(directory);
        Path file = directory.resolve(OWN_KEY);
        if (Files.notExists(file)) {
            byte[] seed = new byte[OrderKey.SEED_BYTES];
            new SecureRandom().nextBytes(seed);
            AtomicFile.replace(file, seed);
        }
        byte[] seed = Files.readAllBytes(file);
        if (seed.length != OrderKey.SEED_BYTES)
            throw new IOException(
                    file + " is damaged. Without the key in this file, Carrel cannot access the running pool"
                            + " machines. Restore the file from a backup, or delete the file and terminate those machines");
        return seed;
    }

    private void open() {
        try {
            while (!opened.isDone()) {
                try {
                    ManagedPools pools = ManagedPools.open(sites(), key, poolOverrides, runs, time);
                    if (!opened.complete(pools)) pools.close();
                } catch (IOException | RuntimeException failed) {
                    failure = Optional.of(String.valueOf(failed.getMessage()));
                    log.error(
                            "could not start managing pools (Carrel will try again) retry_delay={} cause=\"{}\"",
                            AGAIN,
                            failed.getMessage());
                    Thread.sleep(AGAIN);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private List<ManagedPools.Site> sites() throws IOException {
        List<ManagedPools.Site> sites = new ArrayList<>();
        try {
            for (PoolSettings pool : managed)
                sites.add(new ManagedPools.Site(
                        pool.rules(),
                        pool.rental().purpose(),
                        pool.rental().type(),
                        pool.demo()
                                ? new DemoMachines(key.open(), directory.resolve("demo-machines"), time)
                                : MachineEngines.ec2(pool.rental().with(key.open()), time)));
            return sites;
        } catch (IOException | RuntimeException failed) {
            sites.stream().map(ManagedPools.Site::engine).forEach(MachineEngine::close);
            throw failed;
        }
    }

    private ManagedPools pools() throws IOException, InterruptedException {
        if (!opened.isDone() && failure.isPresent())
            throw new IOException("this node could not start managing its pools yet: " + failure.get());
        try {
            return opened.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException later) {
            throw new IOException("this node is not managing its pools yet; see the node's log for the reason", later);
        }
    }

    @Override
    public Heard all() throws IOException, InterruptedException {
        return pools().all();
    }

    @Override
    public Wanted want(String pool, UserId user) throws IOException, InterruptedException {
        return pools().want(pool, user);
    }

    @Override
    public void giveBack(String pool, UserId user) throws IOException, InterruptedException {
        pools().giveBack(pool, user);
    }

    @Override
    public void used(String pool, UserId user) {
        if (opened.isDone() && !opened.isCancelled()) opened.join().used(pool, user);
    }

    @Override
    public void resize(String pool, Optional<Integer> minFree, Optional<Integer> max)
            throws IOException, InterruptedException {
        pools().resize(pool, minFree, max);
    }

    @Override
    public void drain(String pool, boolean draining) throws IOException, InterruptedException {
        pools().drain(pool, draining);
    }

    @Override
    public void retire(String pool, int slot, boolean now) throws IOException, InterruptedException {
        pools().retire(pool, slot, now);
    }

    @Override
    public void close() {
        opening.interrupt();
        if (!opened.cancel(false) && !opened.isCompletedExceptionally())
            opened.join().close();
    }
}
