package org.carrel.feature.usage.api;

import java.util.Locale;

/// Describes how a session or cloud instance was used during a period.
public enum UsageCategory {
    /// Reserved for a user and waiting in the start queue.
    WAITING,
    /// Starting, and not yet usable.
    BOOTING,
    /// Ready, but not assigned to a user.
    WARM,
    /// There was user activity or computation within the last `SessionPeriods.IDLE_AFTER`.
    USED,
    /// Assigned to a user who is inactive.
    IDLE,
    /// Asleep. Reports include the CPU time and RAM of such a period, but not its length.
    ASLEEP;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns whether the session or instance was available to a user. Quotas count only this time.
    public boolean isSomebodys() {
        return this == USED || this == IDLE;
    }
}
