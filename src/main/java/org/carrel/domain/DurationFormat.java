package org.carrel.domain;

import java.time.Duration;

/// Formats durations for people to read in messages and tables.
public final class DurationFormat {
    private DurationFormat() {}

    /// Formats a rounded duration with at most two units, such as `90 s`, `3 min`, `1 h 55 min` or `3 d 4 h`. The
    /// minimum is `1 s`.
    public static String format(Duration duration) {
        long seconds = Math.max(1, duration.plusMillis(500).toSeconds());
        if (seconds < 120) return seconds + " s";
        long minutes = (seconds + 30) / 60;
        if (minutes < 60) return minutes + " min";
        if (minutes < 48 * 60) return twoUnits(minutes, 60, " h", " min");
        return twoUnits((minutes + 30) / 60, 24, " d", " h");
    }

    private static String twoUnits(long amount, int whole, String large, String small) {
        return amount / whole + large + (amount % whole == 0 ? "" : " " + amount % whole + small);
    }
}
