package org.carrel.session;

import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.domain.app.App;
import org.carrel.domain.session.SessionKey;

/// Starts users' sessions on any node that has capacity.
public interface Starts {
    /// Returns the key's live session on any node, or starts a new one. The call returns within a few seconds, and
    /// the start continues in the background. The caller must first check that the user may start the app.
    StartResult start(SessionRequest start) throws InterruptedException;

    /// Predicts the result of requesting this session now.
    /// @param app the app with the selected options applied
    StartOutlook outlook(SessionKey key, App app);

    /// Returns whether the app's sessions would not fit on any node, even an empty one. Returns false while a node
    /// is unreachable, because that node may be larger.
    boolean isTooLarge(App app);

    /// Cancels a request, and stops any session that it has already started.
    void cancelStart(SessionKey key, RequestId ticket);

    /// Removes a request from the queue because its client has gone. A session that it has already started keeps
    /// running.
    void leave(SessionKey key, RequestId ticket);
}
