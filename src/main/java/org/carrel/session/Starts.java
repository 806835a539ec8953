package org.carrel.session;

import java.util.Optional;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;

/// Starts users' sessions on any node that has capacity.
public interface Starts {
    /// If any node has a live session for the request's session key, returns that session. Otherwise, starts a new
    /// session. The call returns within a few seconds, while the session continues to start in the background.
    ///
    /// The caller must first check that the user may start the app.
    StartResult start(SessionRequest start) throws InterruptedException;

    /// Returns whether the session runs on a node that no longer stores its files. A page must then
    /// call `start` instead of reopening the session.
    default boolean isAwayFromHome(Session session) {
        return false;
    }

    /// Predicts the result of requesting this session now.
    /// @param app the app with the selected options applied
    StartOutlook outlook(SessionKey key, App app);

    /// Returns whether a session of this app exceeds the total capacity of every node. While any node is
    /// unreachable, the result is false, because that node may be large enough.
    boolean isTooLarge(App app);

    /// Returns a message if no node has the engine that the app needs.
    Optional<Message> missingEngine(App app);

    /// Returns whether another node can start the app. If so, a problem on this node does not concern users.
    boolean canStartElsewhere(App app);

    /// Returns the object that decides which options a user may put in a request.
    UserChoices choices();

    /// Cancels a request at whichever gateway it waits, and stops a session that it is just starting.
    void cancelStart(SessionKey key, RequestId ticket);

    /// Removes a request from the queue after its client has disconnected. If the request has already started a
    /// session, the session keeps running.
    void leave(SessionKey key, RequestId ticket);
}
