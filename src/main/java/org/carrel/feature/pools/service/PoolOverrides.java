package org.carrel.feature.pools.service;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.feature.pools.model.PoolOverride;
import org.carrel.feature.pools.model.PoolRules;

/// Stores administrators' changes to pools in the replicated store, keyed by pool name. Only gateways can write these
/// records. Otherwise any node could rent machines by enlarging a pool.
public record PoolOverrides(ReplicatedMap<PoolOverride> records) {
    private static final int MAX_POOLS = 1_000;

    public static final RecordType<PoolOverride> TYPE =
            RecordType.of("pool-overrides", PoolOverride.class, PoolOverride::merged, MAX_POOLS);

    PoolOverride of(String pool) {
        return records.get(pool).orElse(PoolOverride.NONE);
    }

    void resize(PoolRules settings, Optional<Integer> minFree, Optional<Integer> max)
            throws IOException, InterruptedException {
        records.update(
                settings.name(),
                known -> known.orElse(PoolOverride.NONE)
                        .resized(settings, minFree, max, records.now(), records.writer()));
        records.awaitReplication();
    }

    /// Drains or undrains a pool. Draining takes effect even if a full disk prevents saving the change.
    void drain(String pool, boolean draining) throws IOException, InterruptedException {
        Function<Optional<PoolOverride>, PoolOverride> change =
                known -> known.orElse(PoolOverride.NONE).drained(draining, records.writer());
        if (draining) records.enforce(pool, change);
        else records.update(pool, change);
        records.awaitReplication();
    }
}
