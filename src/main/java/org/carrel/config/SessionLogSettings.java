package org.carrel.config;

import java.time.Duration;
import org.carrel.base.yaml.SectionReader;

/// The settings for the logs of sessions that have ended.
/// @param keep the retention period, from 10 minutes to 3660 days
/// @param syslog whether the logs are also sent to the system log
public record SessionLogSettings(Duration keep, boolean syslog) {
    public static final SessionLogSettings DEFAULT = new SessionLogSettings(Duration.ofDays(7), false);

    /// @param sessions the `sessions` section
    static SessionLogSettings read(SectionReader sessions) {
        return new SessionLogSettings(sessions.get(CoreKeys.SESSIONS_LOGS), sessions.get(CoreKeys.SESSIONS_SYSLOG));
    }
}
