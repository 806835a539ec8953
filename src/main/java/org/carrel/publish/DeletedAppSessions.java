package org.carrel.publish;

import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.port.Sessions;
import org.carrel.port.Views;

/// Ends this node's sessions of apps that were deleted while it couldn't be told so.
/// @param views    of this node alone
/// @param sessions likewise
public record DeletedAppSessions(PublishedCatalog catalog, Views views, Sessions sessions)
        implements ReleaseKeeper.Chore {
    @Override
    public void run() throws InterruptedException {
        for (Session session : views.current().sessions().values())
            if (session.state().isLive() && catalog.isOfDeleted(session))
                sessions.stop(session.id(), End.Stopped.saying("the app's owners", "the app was deleted"));
    }
}
