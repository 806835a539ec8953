package org.carrel.feature.publishing.service;

import java.util.Optional;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.session.Sessions;

/// Stops this node's sessions of published apps that were deleted or have moved to another address. Access to a session
/// depends on its app's address, which may now belong to another app.
/// @param views the views that contain only this node's sessions
/// @param sessions the operations on this node's sessions
public record ObsoleteAppSessions(PublishedCatalog catalog, Views views, Sessions sessions)
        implements ReleaseFetcher.Task {
    @Override
    public void run() throws InterruptedException {
        for (Session session : views.current().sessions().values()) {
            if (!session.state().isLive()) continue;
            Optional<String> reason = catalog.appOf(session).flatMap(app -> reasonToStop(app, session));
            if (reason.isPresent())
                sessions.stop(session.id(), End.Stopped.withReason("the app's owners", reason.get()));
        }
    }

    private static Optional<String> reasonToStop(PublishedApp app, Session session) {
        if (app.deleted()) return Optional.of("the app was deleted");
        if (app.app().equals(session.app()) || TrialSessionKeys.isTrial(session.key())) return Optional.empty();
        return Optional.of("the app has moved to /app/" + app.app());
    }
}
