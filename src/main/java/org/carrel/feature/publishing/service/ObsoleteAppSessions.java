package org.carrel.feature.publishing.service;

import java.util.Optional;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.domain.user.Visitor;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.session.Sessions;

/// Stops this node's sessions of a published app when the app is deleted or moves to another address. Carrel checks
/// access to a session by the app's address. If another app took over that address, the wrong permissions would apply.
/// Also stops the sessions of visitors when an app is no longer public, and those that show an obsolete output.
/// @param views the views that contain only this node's sessions
/// @param sessions the operations on this node's sessions
public record ObsoleteAppSessions(PublishedCatalog catalog, Views views, Sessions sessions) {
    public void run() throws InterruptedException {
        for (Session session : views.current().sessions().values()) {
            if (!session.state().isLive()) continue;
            Optional<String> reason = catalog.appOf(session).flatMap(app -> reasonToStop(app, session));
            if (reason.isPresent())
                sessions.stop(session.id(), End.Stopped.withReason("the app's owners", reason.get()));
        }
    }

    private Optional<String> reasonToStop(PublishedApp app, Session session) {
        if (app.deleted()) return Optional.of("the app was deleted");
        if (session.owner() instanceof Visitor && !app.isPublic()) return Optional.of("the app is no longer public");
        if (catalog.showsObsoleteOutput(app, session))
            return Optional.of("this output is no longer available; open the report from the portal");
        if (app.app().equals(session.app()) || TrialSessionKeys.isTrial(session.key())) return Optional.empty();
        return Optional.of("the app has moved to /app/" + app.app());
    }
}
