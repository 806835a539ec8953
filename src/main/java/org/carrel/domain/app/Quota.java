package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// The usage limits of an app or of a user group. A group's limits apply across all apps. An empty value means that the
/// limit is not set.
/// @param perUser the maximum number of concurrent sessions of one user, at least 1, or `UNLIMITED_SESSIONS`
/// @param sessions the maximum number of concurrent sessions of all users together, at least 1, or `UNLIMITED_SESSIONS`
/// @param weekly the maximum session time of one user in a calendar week, or `UNLIMITED_TIME`
public record Quota(Optional<Integer> perUser, Optional<Integer> sessions, Optional<Duration> weekly) {
    public static final Quota NONE = new Quota(Optional.empty(), Optional.empty(), Optional.empty());
    /// Represents a number that is explicitly set to "unlimited".
    public static final int UNLIMITED_SESSIONS = Integer.MAX_VALUE;
    /// Represents a duration that is explicitly set to "unlimited" or "never".
    public static final Duration UNLIMITED_TIME = ChronoUnit.FOREVER.getDuration();

    public Quota {
        require(perUser.orElse(1) >= 1 && sessions.orElse(1) >= 1, "a session quota must be at least 1");
        require(weekly.filter(it -> !it.isPositive()).isEmpty(), "a weekly quota must be greater than 0");
    }
}
