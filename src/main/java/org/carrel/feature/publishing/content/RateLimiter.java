package org.carrel.feature.publishing.content;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.ClientNetwork;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.Principal;

/// Limits the calls of each client to each API on this gateway. A client has a token bucket that holds the calls of
/// one minute. Only the time at which the bucket is full again is stored.
final class RateLimiter {
    /// Beyond this number, the client that has not called for the longest time gets a full bucket. Refusing new
    /// clients instead would let a caller with many addresses lock everybody out.
    static final int MAX_BUCKETS = 50_000;

    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// A new limit starts new buckets.
    private record Bucket(String api, int perMinute, String client) {}

    private final LinkedHashMap<Bucket, Long> fullAtNanos = new LinkedHashMap<>(16, 0.75f, true);

    /// All keys of a user or an item count together, because more keys are easy to get.
    static String clientOf(Principal caller, InetAddress remote) {
        if (caller.user().equals(Unnamed.ANYBODY)) return "from " + ClientNetwork.of(remote);
        return caller.callingItem()
                .map("item "::concat)
                .orElseGet(() -> "user " + caller.user().value());
    }

    /// @return how long the client must wait, or zero if the call was counted and may proceed
    synchronized Duration charge(String api, int perMinute, String client, long nowNanos) {
        Bucket bucket = new Bucket(api, perMinute, client);
        long refillNanos =
                Math.max(0, fullAtNanos.getOrDefault(bucket, nowNanos) - nowNanos) + MINUTE_NANOS / perMinute;
        if (refillNanos > MINUTE_NANOS) return Duration.ofNanos(refillNanos - MINUTE_NANOS);
        fullAtNanos.put(bucket, nowNanos + refillNanos);
        while (fullAtNanos.size() > MAX_BUCKETS || fullAtNanos.firstEntry().getValue() - nowNanos < 0)
            fullAtNanos.pollFirstEntry();
        return Duration.ZERO;
    }
}
