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

/// Slows down password guessing. Each user and each address may have some wrong passwords, after which every wrong
/// password doubles the delay. The delay is capped at one minute, so that an attacker cannot lock a user out for
/// long. Counters reset after 15 minutes without a wrong password.
///
/// A password counts only after it has been checked. [SignInQueue] keeps concurrent checks within the limits.
/// Every `user` parameter is the name as typed.
final class LoginThrottle {
    static final int FREE_PER_USER = 5;
    static final int FREE_PER_ADDRESS = 20;
    static final Duration MAX_WAIT = Duration.ofSeconds(60);
    static final Duration RESET_AFTER = Duration.ofMinutes(15);
    static final int MAX_KEYS = 20_000;
    /// After this many sign-ins, an address is taken to be shared by a class.
    static final int MIN_SIGN_INS_OF_A_CLASS = 20;
    /// The sign-ins of a class wait in the queue for a delay of their address that ends within this time.
    static final Duration MAX_QUEUED_WAIT = Duration.ofSeconds(16);

    private final InstantSource clock;
    private final Counters users = new Counters(FREE_PER_USER);
    private final Counters addresses = new Counters(FREE_PER_ADDRESS);
    /// The part of an address's count that each name's right password can take back. These counters delay nobody.
    private final Counters shares = new Counters(Integer.MAX_VALUE);
    /// All wrong passwords for each name from each address, including the forgiven ones.
    private final Counters totals = new Counters(Integer.MAX_VALUE);
    /// The successful sign-ins from each address.
    private final Counters signIns = new Counters(Integer.MAX_VALUE);

    /// @param notBefore the earliest time of the next check
    private record Failures(int count, Instant last, Instant notBefore) {}

    LoginThrottle(InstantSource clock) {
        this.clock = clock;
    }

    /// Returns how long the caller must wait, or empty if the password may be checked.
    synchronized Optional<Duration> remainingWait(String user, InetAddress address) {
        Instant now = clock.instant();
        Instant byUser = users.get(userKey(user), now).notBefore();
        Instant byAddress = addresses.get(ClientNetwork.of(address), now).notBefore();
        return Optional.of(Duration.between(now, byUser.isAfter(byAddress) ? byUser : byAddress))
                .filter(Duration::isPositive);
    }

    /// Returns whether an attempt should wait in the queue for its delay to end, instead of being refused. This
    /// applies if the delay is short, and is probably due to the typing errors of classmates.
    synchronized boolean isWorthWaiting(String user, InetAddress address) {
        Instant now = clock.instant();
        String network = ClientNetwork.of(address);
        return signIns.get(network, now).count() >= MIN_SIGN_INS_OF_A_CLASS
                && !users.get(userKey(user), now).notBefore().isAfter(now)
                && !addresses.get(network, now).notBefore().isAfter(now.plus(MAX_QUEUED_WAIT));
    }

    /// Returns how many checks from the address may run at once, which is none during a delay. Even if all of them
    /// fail, none has skipped a delay.
    synchronized int allowedChecks(InetAddress address) {
        Instant now = clock.instant();
        Failures failures = addresses.get(ClientNetwork.of(address), now);
        return failures.notBefore().isAfter(now) ? 0 : Math.max(1, FREE_PER_ADDRESS - failures.count());
    }

    /// Records a successful sign-in. It changes no limit and no delay.
    synchronized void signedIn(InetAddress address) {
        signIns.add(ClientNetwork.of(address), clock.instant());
    }

    /// Returns whether wrong passwords for this name count against the address.
    synchronized boolean hasFailed(String user, InetAddress address) {
        return shares.get(shareKey(user, address), clock.instant()).count() > 0;
    }

    /// Records a wrong password.
    synchronized void failed(String user, InetAddress address) {
        Instant now = clock.instant();
        users.add(userKey(user), now);
        addresses.add(ClientNetwork.of(address), now);
        String key = shareKey(user, address);
        totals.add(key, now);
        // Without a limit, a script that signs in often would clear the guesses of an attacker at its address.
        if (totals.get(key, now).count() <= FREE_PER_USER) shares.add(key, now);
    }

    synchronized void resetUser(String user) {
        users.remove(userKey(user));
    }

    /// Takes the wrong passwords for a name off the address's count, after the right password has come from the
    /// same address. Only the first `FREE_PER_USER` of them are taken for typing errors.
    synchronized void forgive(String user, InetAddress address) {
        String key = shareKey(user, address);
        addresses.subtract(
                ClientNetwork.of(address), shares.get(key, clock.instant()).count());
        shares.remove(key);
    }

    /// Returns the same key for all spellings of a name.
    static String userKey(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return UserId.ofTyped(lower).map(UserId::value).orElse(lower);
    }

    /// Keeps the exact spelling, because an identity provider may take two spellings for two people.
    private static String shareKey(String user, InetAddress address) {
        return ClientNetwork.of(address) + " " + user;
    }

    /// Returns the delay, which starts at 1 second and doubles up to 60 seconds.
    static Duration waitAfter(int extra) {
        long seconds = extra >= 6 ? MAX_WAIT.toSeconds() : 1L << extra;
        return Duration.ofSeconds(Math.min(seconds, MAX_WAIT.toSeconds()));
    }

    /// Counts the wrong passwords for the `MAX_KEYS` keys that were used last.
    private static final class Counters {
        private final int free;
        private final Map<String, Failures> byKey = new LinkedHashMap<>(64, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
                return size() > MAX_KEYS;
            }
        };

        Counters(int free) {
            this.free = free;
        }

        Failures get(String key, Instant now) {
            Failures found = byKey.get(key);
            return found == null || found.last().plus(RESET_AFTER).isBefore(now) ? new Failures(0, now, now) : found;
        }

        void add(String key, Instant now) {
            int count = get(key, now).count() + 1;
            Duration wait = count < free ? Duration.ZERO : waitAfter(count - free);
            byKey.put(key, new Failures(count, now, now.plus(wait)));
        }

        void subtract(String key, int count) {
            byKey.computeIfPresent(
                    key, (_, it) -> new Failures(Math.max(0, it.count() - count), it.last(), it.notBefore()));
        }

        void remove(String key) {
            byKey.remove(key);
        }
    }
}
