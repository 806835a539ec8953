package org.carrel.config;

import java.time.Duration;
import org.carrel.base.yaml.SectionReader;

/// What becomes of a session's log when it has ended.
/// @param keep   how long, 10 min to 3660 d
/// @param syslog the system's log gets it too
public record SessionLogSettings(Duration keep, boolean syslog) {
    public static final SessionLogSettings USUAL = new SessionLogSettings(Duration.ofDays(7), false);

    /// @param sessions the section of that name
    static SessionLogSettings read(SectionReader sessions) {
        return new SessionLogSettings(
                sessions.duration("logs", Duration.ofMinutes(10), Duration.ofDays(3660), USUAL.keep()),
                sessions.flag("syslog"));
    }
}
