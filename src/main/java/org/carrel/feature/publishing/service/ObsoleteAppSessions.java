package org.carrel.feature.publishing.service;

import java.util.Optional;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.session.Sessions;
import org.carrel.cluster.view.Views;

/// Stops this node's sessions of apps that were deleted or have moved to another address. Access to a session is
/// decided by its address, which may now belong to another app.
/// @param views    of this node only
/// @param sessions of this node only
public record ObsoleteAppSessions(PublishedCatalog catalog, Views views, Sessions sessions)
        implements ReleaseKeeper.Chore {
    @Override
    public void run() throws InterruptedException {
        for (Session session : views.current().sessions().values()) {
            if (!session.state().isLive()) continue;
            Optional<String> reason = catalog.appOf(session).flatMap(app -> reasonToStop(app, session));
            if (reason.isPresent()) sessions.stop(session.id(), End.Stopped.saying("the app's owners", reason.get()));
        }
    }

    private static Optional<String> reasonToStop(PublishedApp app, Session session) {
        if (app.deleted()) return Optional.of("the app was deleted");
        if (app.app().equals(session.app()) || PublishedCatalog.isTrial(session.key())) return Optional.empty();
        return Optional.of("the app has moved to /app/" + app.app());
    }
}
