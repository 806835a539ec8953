package org.carrel.domain;

import java.time.Duration;
import org.carrel.domain.text.Message;

/// Formats durations for people to read in messages and tables.
public final class DurationFormat {
    private DurationFormat() {}

    /// Formats a rounded duration with at most two units, such as `90 s`, `3 min`, `1 h 55 min` or `3 d 4 h`. The
    /// minimum is `1 s`.
    public static String format(Duration duration) {
        return message(duration).text();
    }

    /// Only days need a translation. The other units are international symbols.
    public static Message message(Duration duration) {
        long seconds = Math.max(1, duration.plusMillis(500).toSeconds());
        if (seconds < 120) return Message.plain(seconds + " s");
        long minutes = (seconds + 30) / 60;
        if (minutes < 60) return Message.plain(minutes + " min");
        if (minutes < 48 * 60)
            return Message.plain(minutes / 60 + " h" + (minutes % 60 == 0 ? "" : " " + minutes % 60 + " min"));
        long hours = (minutes + 30) / 60;
        return hours % 24 == 0
                ? Message.of("unit.days", "{days} d", hours / 24)
                : Message.of("unit.days-and-hours", "{days} d {hours} h", hours / 24, hours % 24);
    }
}
