package org.carrel.auth;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.ClientNetwork;
import org.carrel.domain.user.UserId;

/// Slows down password guessing. Each user and each address has some free attempts, after which every attempt doubles
/// the delay. The delay is capped at one minute, so that an attacker cannot lock a user out for long. Counters reset
/// after 15 minutes without an attempt.
///
/// An attempt is counted when it starts, so that concurrent attempts cannot bypass the limit.
final class LoginThrottle {
    static final int FREE_PER_USER = 5;
    static final int FREE_PER_ADDRESS = 20;
    static final Duration MAX_WAIT = Duration.ofSeconds(60);
    static final Duration RESET_AFTER = Duration.ofMinutes(15);
    static final int MAX_KEYS = 20_000;

    private final InstantSource clock;
    private final Map<String, Attempts> attempts = new LinkedHashMap<>(64, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Attempts> eldest) {
            return size() > MAX_KEYS;
        }
    };

    /// @param notBefore the earliest time of the next attempt
    private record Attempts(int count, Instant last, Instant notBefore) {}

    LoginThrottle(InstantSource clock) {
        this.clock = clock;
    }

    /// Counts an attempt if it is allowed.
    /// @param user the name as typed, which is compared case-insensitively
    /// @return how long the caller must wait, or empty if the attempt may proceed
    synchronized Optional<Duration> attempt(String user, InetAddress address) {
        Instant now = clock.instant();
        String byUser = byUser(user);
        String byAddress = byAddress(address);
        Duration wait = longer(remainingWait(byUser, now), remainingWait(byAddress, now));
        if (wait.isPositive()) return Optional.of(wait);
        count(byUser, FREE_PER_USER, now);
        count(byAddress, FREE_PER_ADDRESS, now);
        return Optional.empty();
    }

    /// Records a successful sign-in, which resets the user's counter and refunds one attempt to the address.
    synchronized void succeeded(String user, InetAddress address) {
        attempts.remove(byUser(user));
        refund(byAddress(address));
    }

    /// Refunds one attempt after a sign-in with an address from a class list. The counter is not reset, because
    /// another person may use the same address as a name at an identity provider.
    synchronized void succeededWithAlias(String alias, InetAddress address) {
        refund(byUser(alias));
        refund(byAddress(address));
    }

    private void refund(String key) {
        attempts.computeIfPresent(key, (_, it) -> new Attempts(Math.max(0, it.count() - 1), it.last(), it.last()));
    }

    private static String byAddress(InetAddress address) {
        return "from " + ClientNetwork.of(address);
    }

    private static String byUser(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return "user " + UserId.ofTyped(lower).map(UserId::value).orElse(lower);
    }

    private Duration remainingWait(String key, Instant now) {
        Attempts found = attempts.get(key);
        return found == null ? Duration.ZERO : Duration.between(now, found.notBefore());
    }

    private void count(String key, int free, Instant now) {
        Attempts before = attempts.get(key);
        boolean forgotten = before == null || before.last().plus(RESET_AFTER).isBefore(now);
        int count = before == null || forgotten ? 1 : before.count() + 1;
        Duration wait = count < free ? Duration.ZERO : waitAfter(count - free);
        attempts.put(key, new Attempts(count, now, now.plus(wait)));
    }

    /// Returns the delay, which starts at 1 second and doubles up to 60 seconds.
    static Duration waitAfter(int extra) {
        long seconds = extra >= 6 ? MAX_WAIT.toSeconds() : 1L << extra;
        return Duration.ofSeconds(Math.min(seconds, MAX_WAIT.toSeconds()));
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
