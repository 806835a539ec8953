package org.carrel.session;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;

/// Is informed just before a session starts on this machine with access to its user's home. The start waits for it.
@FunctionalInterface
public interface LaunchObserver {
    LaunchObserver NONE = (_, _) -> {};

    void beforeLaunch(SessionId session, UserId user) throws InterruptedException;
}
