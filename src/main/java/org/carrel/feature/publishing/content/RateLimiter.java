package org.carrel.feature.publishing.content;

import java.net.InetAddress;
import java.time.Duration;
import org.carrel.base.TokenBuckets;
import org.carrel.base.http.ClientNetwork;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.Principal;

/// Limits the calls of each client to each API on this gateway. A client has a token bucket that holds the calls of
/// one minute.
final class RateLimiter {

    static final int MAX_BUCKETS = 50_000;

    private static final Duration MINUTE = Duration.ofMinutes(1);

    /// A new limit starts new buckets.
    private record Bucket(String api, int perMinute, String client) {}

    private final TokenBuckets<Bucket> buckets = new TokenBuckets<>(MAX_BUCKETS);

    /// All keys of a user or an item count together, because more keys are easy to get.
    static String clientOf(Principal caller, InetAddress remote) {
        if (caller.user().equals(Unnamed.ANYBODY)) return "from " + ClientNetwork.of(remote);
        return caller.callingItem()
                .map("item "::concat)
                .orElseGet(() -> "user " + caller.user().value());
    }

    /// @return how long the client must wait, or zero if the call was counted and may proceed
    Duration charge(String api, int perMinute, String client, long nowNanos) {
        return buckets.take(new Bucket(api, perMinute, client), perMinute, MINUTE, nowNanos);
    }
}
