package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import org.carrel.domain.user.UserId;

/// A temporary quota increase for one user.
/// @param id       1 to 16 of `a-z 0-9`
/// @param time     additional session time in each calendar week, 0 to 60 days
/// @param sessions additional concurrent sessions, 0 to 1000
/// @param until    when the increase expires
/// @param by       the administrator's name
public record Grant(String id, UserId user, Duration time, int sessions, Instant until, String by) {
    public static final Duration MAX_TIME = Duration.ofDays(60);
    public static final int MAX_SESSIONS = 1000;

    public Grant {
        require(id.matches("[a-z0-9]{1,16}"), "invalid grant ID: " + id);
        require(
                !time.isNegative() && time.compareTo(MAX_TIME) <= 0,
                "a quota increase can add at most 60 days of session time per week");
        require(
                sessions >= 0 && sessions <= MAX_SESSIONS,
                "a quota increase can add at most " + MAX_SESSIONS + " sessions");
        require(time.isPositive() || sessions > 0, "a quota increase must add session time, sessions, or both");
    }

    public Grant forUser(UserId name) {
        return new Grant(id, name, time, sessions, until, by);
    }

    public boolean isValidAt(Instant now) {
        return now.isBefore(until);
    }
}
