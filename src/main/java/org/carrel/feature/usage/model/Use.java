package org.carrel.feature.usage.model;

import java.util.Locale;

/// What a time of a session or a rented machine was for.
public enum Use {
    /// promised to a user, waiting in the queue for its start
    WAITING,
    /// on its way: nobody can use it yet
    BOOTING,
    /// ready, and nobody's
    WARM,
    /// its user did something, or it computed, within the last `UsedLately.FOR`
    USED,
    /// somebody's, who is not at it
    IDLE;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether somebody could have used it: what quotas count.
    public boolean isSomebodys() {
        return this == USED || this == IDLE;
    }
}
