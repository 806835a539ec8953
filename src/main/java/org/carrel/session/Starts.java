package org.carrel.session;

import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.Outlook;
import org.carrel.domain.app.App;
import org.carrel.domain.session.SessionKey;

/// Where users' sessions begin: on whichever machine has room.
public interface Starts {
    /// Finds the live session of the key, wherever it is, or begins one. Answers within some seconds; the start then
    /// goes on by itself. Who may start the app is checked before, by the caller.
    Begun start(SessionRequest start) throws InterruptedException;

    /// How it would go for this key now.
    /// @param app with what is chosen
    Outlook outlook(SessionKey key, App app);

    /// Whether no machine could hold a session of it even when empty. Not while one is silent, which may be larger.
    boolean isTooLarge(App app);

    /// Nobody waits for it any more. What it has begun meanwhile is stopped.
    void callOff(SessionKey key, RequestId ticket);

    /// Whoever waited for it is gone: the place in line is free. What it has begun meanwhile stays.
    void leave(SessionKey key, RequestId ticket);
}
