package org.carrel.feature.pools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.demo.DemoMachines;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngines;
import org.carrel.feature.pools.service.ManagedPools;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.feature.pools.service.PoolOverrides;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.usage.api.MachineRuns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pools that this node manages.
///
/// The pools open in the background, because the cloud client libraries are slow to load. If opening fails, for example
/// because the ledger is unreadable, this class tries again. No cloud instance is launched until the pools are open.
public final class LocalPools implements Pools, AutoCloseable {
    private static final AlertType NOT_GATEWAY = AlertType.warning(
                    "pools.not-gateway",
                    "this node cannot manage the pool {pool} because the node does not have the gateway role",
                    "remove the pool from this node's settings, or join the node to the cluster again as a gateway")
            .per("pool");

    /// The file with the key that signs commands to cloud instances. A node uses this file only if it is not in a
    /// cluster.
    static final String KEY_FILE = "pools.key";

    private static final Logger log = LoggerFactory.getLogger(LocalPools.class);
    /// The label for deriving a signing key from the cluster key. The derived key signs commands to cloud
    /// instances.
    private static final String KEY_PURPOSE = "pools";

    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(20);

    private final List<PoolSettings> managed;
    private final Path directory;
    private final PoolOverrides poolOverrides;
    private final MachineRuns runs;
    private final InstantSource time;
    private final OrderKey key;
    private final CompletableFuture<ManagedPools> opened = new CompletableFuture<>();
    /// The reason why the last attempt to open the pools failed.
    private volatile Optional<String> failure = Optional.empty();
    private final Loop opening = Loop.onDemand("pools-open", RETRY_DELAY, this::open);

    /// @param managed the pools that this node may manage
    /// @param directory the node's private state directory
    /// @param key the key from [#orderKey]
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
        opening.request();
    }

    /// @param directory the node's private state directory
    public static OrderKey orderKey(Optional<ClusterKey> cluster, Path directory) throws IOException {
        Optional<byte[]> shared = cluster.flatMap(it -> it.tryDerive(KEY_PURPOSE));
        return new OrderKey(shared.isPresent() ? shared.get() : ownSeed(directory));
    }

    /// Returns the pools that this node may manage. In a cluster, only gateways may manage pools. Other nodes lack
    /// the key that signs commands to cloud instances. They are also not trusted to report an instance's address.
    public static List<PoolSettings> managed(
            List<PoolSettings> pools, Optional<ClusterKey> cluster, BooleanSupplier isGateway) {
        boolean may = cluster.isEmpty()
                || isGateway.getAsBoolean()
                        && cluster.get().tryDerive(KEY_PURPOSE).isPresent();
        return may ? pools : List.of();
    }

    /// Returns an alert for each configured pool that this node may not manage. The alerts are also logged, because
    /// administrators might never open the portal on this node.
    public static List<Alert> alerts(List<PoolSettings> pools, List<PoolSettings> managed) {
        List<Alert> alerts = new ArrayList<>();
        for (PoolSettings pool : pools) {
            if (managed.contains(pool)) continue;
            Alert alert = NOT_GATEWAY.with("pool", pool.name());
            log.warn("{}; {}", alert.what(), alert.next());
            alerts.add(alert);
        }
        return alerts;
    }

    /// Reads or creates the seed of the key that signs commands to cloud instances. A node in a cluster derives the
    /// seed from the cluster key instead.
    private static byte[] ownSeed(Path directory) throws IOException {
        Files.createDirectories(directory);
        Path file = directory.resolve(KEY_FILE);
        if (Files.notExists(file)) AtomicFile.replace(file, RandomBytes.next(OrderKey.SEED_BYTES));
        byte[] seed = Files.readAllBytes(file);
        if (seed.length != OrderKey.SEED_BYTES)
            throw new IOException(
                    file + " is damaged. Without the key in this file, Carrel cannot access the running pool"
                            + " machines. Restore the file from a backup, or delete the file and terminate those machines");
        return seed;
    }

    /// @return whether another attempt is necessary
    private boolean open() throws InterruptedException {
        try {
            ManagedPools pools = new ManagedPools(sites(), key, poolOverrides, runs, time).start();
            if (!opened.complete(pools)) pools.close();
        } catch (IOException | RuntimeException failed) {
            failure = Optional.of(String.valueOf(failed.getMessage()));
            log.error(
                    "could not start managing pools (Carrel will try again) retry_delay={} cause=\"{}\"",
                    RETRY_DELAY,
                    failed.getMessage());
        }
        return !opened.isDone();
    }

    private List<ManagedPools.PoolDefinition> sites() throws IOException {
        List<ManagedPools.PoolDefinition> sites = new ArrayList<>();
        try {
            for (PoolSettings pool : managed)
                sites.add(new ManagedPools.PoolDefinition(
                        pool.rules(),
                        pool.rental().purpose(),
                        pool.rental().instance().type(),
                        pool.demo()
                                ? new DemoMachines(key.publicKey(), directory.resolve("demo-machines"), time)
                                : MachineEngines.ec2(pool.rental().withOrderKey(key.publicKey()), time)));
            return sites;
        } catch (IOException | RuntimeException failed) {
            sites.stream().map(ManagedPools.PoolDefinition::engine).forEach(MachineEngine::close);
            throw failed;
        }
    }

    private ManagedPools pools() throws IOException, InterruptedException {
        if (!opened.isDone() && failure.isPresent())
            throw new IOException("this node could not start managing its pools yet: " + failure.get());
        try {
            return opened.get(OPEN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException later) {
            throw new IOException("this node is not managing its pools yet; see the node's log for the reason", later);
        }
    }

    @Override
    public Listing all() throws IOException, InterruptedException {
        return pools().all();
    }

    @Override
    public Wanted requestMachine(String pool, UserId user) throws IOException, InterruptedException {
        return pools().requestMachine(pool, user);
    }

    @Override
    public void releaseMachine(String pool, UserId user) throws IOException, InterruptedException {
        pools().releaseMachine(pool, user);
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
        opening.stop();
        if (!opened.cancel(false) && !opened.isCompletedExceptionally())
            opened.join().close();
    }
}
