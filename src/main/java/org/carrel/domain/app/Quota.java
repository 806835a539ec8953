package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// How much may be had: of an app, by its users; or by the members of a group, of all apps. Empty: nothing is said of
/// it.
/// @param perUser  sessions of one user at once, at least 1; `ANY_NUMBER`: as many as there is room for
/// @param sessions of all users together at once, likewise
/// @param weekly   time of one user's sessions in a calendar week; `ALWAYS`: any
public record Quota(Optional<Integer> perUser, Optional<Integer> sessions, Optional<Duration> weekly) {
    public static final Quota NONE = new Quota(Optional.empty(), Optional.empty(), Optional.empty());
    /// "unlimited", said in so many words
    public static final int ANY_NUMBER = Integer.MAX_VALUE;
    /// "unlimited" and "never" of a time
    public static final Duration ALWAYS = ChronoUnit.FOREVER.getDuration();

    public Quota {
        require(perUser.orElse(1) >= 1 && sessions.orElse(1) >= 1, "a session quota must be at least 1");
        require(weekly.filter(it -> !it.isPositive()).isEmpty(), "a weekly quota must be greater than 0");
    }
}
