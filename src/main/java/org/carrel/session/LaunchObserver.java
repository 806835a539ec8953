package org.carrel.session;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// Is informed just before a session starts on this machine with access to a home. The start waits for it.
@FunctionalInterface
public interface LaunchObserver {
    LaunchObserver NONE = (_, _) -> {};

    void beforeLaunch(SessionId session, Owner user) throws InterruptedException;
}
