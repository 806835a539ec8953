package org.carrel.cluster.store;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Keeps a map's digests until the map changes, because a restarted node compares the map with every peer.
final class DigestCache {
    private final Map<Variant, BucketDigests> results = new HashMap<>();
    private State state = new State(-1, 0);

    /// @param expired the number of expired records, which changes with the clock and without a new revision
    record State(long revision, long expired) {}

    private record Variant(boolean withSecrets, int buckets) {}

    /// Computes under this object's lock, so that concurrent callers share the work.
    synchronized BucketDigests get(State current, boolean withSecrets, int buckets, Supplier<BucketDigests> compute) {
        if (!current.equals(state)) results.clear();
        state = current;
        return results.computeIfAbsent(new Variant(withSecrets, buckets), _ -> compute.get());
    }
}
