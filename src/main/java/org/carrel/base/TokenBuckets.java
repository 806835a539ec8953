package org.carrel.base;

import java.time.Duration;
import java.util.LinkedHashMap;

/// Limits a rate with one token bucket for each key. Only the time at which a bucket is full again is stored.
public final class TokenBuckets<K> {
    private final int maxBuckets;
    private final LinkedHashMap<K, Long> fullAtNanos = new LinkedHashMap<>(16, 0.75f, true);

    /// @param maxBuckets beyond this number, the key that was unused for the longest time gets a full bucket.
    ///     Refusing new keys instead would let a client with many addresses lock everybody out
    public TokenBuckets(int maxBuckets) {
        this.maxBuckets = maxBuckets;
    }

    /// @param period the time in which an empty bucket fills up to `capacity`
    /// @return how long the caller must wait, or zero if a token was taken
    public synchronized Duration take(K key, int capacity, Duration period, long nowNanos) {
        long periodNanos = period.toNanos();
        long refillNanos = Math.max(0, fullAtNanos.getOrDefault(key, nowNanos) - nowNanos) + periodNanos / capacity;
        if (refillNanos > periodNanos) return Duration.ofNanos(refillNanos - periodNanos);
        fullAtNanos.put(key, nowNanos + refillNanos);
        while (fullAtNanos.size() > maxBuckets || fullAtNanos.firstEntry().getValue() - nowNanos < 0)
            fullAtNanos.pollFirstEntry();
        return Duration.ZERO;
    }
}
