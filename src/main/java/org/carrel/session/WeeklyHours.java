package org.carrel.session;

import org.carrel.domain.session.SessionKey;

/// Checks users' weekly limits on session time.
@FunctionalInterface
public interface WeeklyHours {
    /// Returns whether a new session with this key would be refused for lack of hours. Blocks for up to 2 seconds.
    boolean areSpent(SessionKey key) throws InterruptedException;
}
