package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// Sessions that are started before anybody asks for them.
/// @param minFree  wait for users, in the whole cluster, 0 to `max`
/// @param max      of this app's sessions, used and waiting, in the whole cluster, up to 1000; beyond it none is
///                 started in advance
/// @param ttl      after which one that nobody took is replaced, a minute to 7 days
/// @param calendar when more users come than usual
public record Warm(int minFree, int max, Duration ttl, List<ExpectedUsers> calendar) {
    public static final int MOST = 1000;
    public static final Duration LEAST_TTL = Duration.ofMinutes(1);
    public static final Duration MOST_TTL = Duration.ofDays(7);
    public static final Duration DEFAULT_TTL = Duration.ofHours(12);
    /// so long before a class begins its sessions do
    public static final Duration LEAD = Duration.ofMinutes(10);

    public Warm {
        calendar = List.copyOf(calendar);
        require(max >= 1 && max <= MOST, "warm.max must be between 1 and " + MOST + ", not " + max);
        require(minFree >= 0 && minFree <= max, "warm.min-free must be between 0 and " + max + ", not " + minFree);
        require(
                ttl.compareTo(LEAST_TTL) >= 0 && ttl.compareTo(MOST_TTL) <= 0,
                "warm.ttl must be between 1 min and 7 days, not " + ttl);
    }

    /// Without a calendar.
    public Warm(int minFree, int max, Duration ttl) {
        this(minFree, max, ttl, List.of());
    }

    public Warm expecting(List<ExpectedUsers> more) {
        return new Warm(
                minFree,
                max,
                ttl,
                Stream.concat(calendar.stream(), more.stream()).toList());
    }

    /// How many are to wait now: as many as always do, or one for each user who is expected and hasn't come.
    /// @param used sessions of the app that users have, in the whole cluster
    public int wanted(int used, Instant now) {
        int expected = calendar.stream()
                .filter(entry -> entry.isOpen(now, LEAD))
                .mapToInt(ExpectedUsers::users)
                .sum();
        return Math.clamp(max - used, 0, Math.max(minFree, expected - used));
    }
}
