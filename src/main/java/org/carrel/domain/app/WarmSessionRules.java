package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// The settings for an app's warm sessions, which are started before any user requests them.
/// @param minFree the number of unclaimed warm sessions to keep in the cluster, 0 to `max`
/// @param max a limit of at most 1000. If the app has this many sessions in the cluster, no further warm session
///     starts. Claimed and unclaimed sessions both count
/// @param ttl the time after which an unclaimed warm session is replaced, from 1 minute to 7 days
/// @param calendar the periods in which additional users are expected
public record WarmSessionRules(int minFree, int max, Duration ttl, List<ExpectedUsers> calendar) {
    public static final int MAX_SESSIONS = 1000;
    public static final Duration MIN_TTL = Duration.ofMinutes(1);
    public static final Duration MAX_TTL = Duration.ofDays(7);
    public static final Duration DEFAULT_TTL = Duration.ofHours(12);
    /// Warm sessions for a calendar entry start this long before the users are expected.
    public static final Duration LEAD_TIME = Duration.ofMinutes(10);

    public WarmSessionRules {
        calendar = List.copyOf(calendar);
        require(max >= 1 && max <= MAX_SESSIONS, "warm.max must be between 1 and " + MAX_SESSIONS + ", not " + max);
        require(minFree >= 0 && minFree <= max, "warm.min-free must be between 0 and " + max + ", not " + minFree);
        require(
                ttl.compareTo(MIN_TTL) >= 0 && ttl.compareTo(MAX_TTL) <= 0,
                "warm.ttl must be between 1 min and 7 days, not " + ttl);
    }

    /// Creates settings with an empty calendar.
    public WarmSessionRules(int minFree, int max, Duration ttl) {
        this(minFree, max, ttl, List.of());
    }

    public WarmSessionRules expecting(List<ExpectedUsers> more) {
        return new WarmSessionRules(
                minFree,
                max,
                ttl,
                Stream.concat(calendar.stream(), more.stream()).toList());
    }

    /// Returns how many warm sessions should be available now. The target is one for each user who is still
    /// expected, and at least `minFree`. It is then capped at `max - used`.
    /// @param used the number of the app's sessions in the cluster that belong to users
    public int targetCount(int used, Instant now) {
        int expected = calendar.stream()
                .filter(entry -> entry.isOpen(now, LEAD_TIME))
                .mapToInt(ExpectedUsers::users)
                .sum();
        return Math.clamp(max - used, 0, Math.max(minFree, expected - used));
    }
}
