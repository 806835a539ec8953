package org.carrel.session.agent.start;

import java.util.Optional;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.session.kind.KindDriver;

/// Limits the sessions of attached apps. These sessions run inside an existing server, such as RStudio Server.
///
/// A user can have one session of such an app on each node. If the nodes share the user's files, the limit is one
/// session in the whole cluster, because two sessions would write the same files.
final class AttachedSessionRules {
    private AttachedSessionRules() {}

    /// Returns a message that explains why the session cannot start on this node and what to do, or empty if the
    /// session can start.
    static Optional<Message> findProblem(SessionKey key, App app, Optional<KindDriver> kind, View localView) {
        if (app.attachment().isEmpty()) return Optional.empty();
        boolean hasSharedFiles = kind.map(driver -> driver.keepsFiles(app))
                .orElseGet(() -> app.where().files().orElse(false));
        if (hasSharedFiles && !key.name().equals(SessionKey.DEFAULT_NAME))
            return Optional.of(Message.of(
                    "start.one-per-user",
                    "{title} allows only one session per user, because all servers share the"
                            + " user's files. Open the app without a session name. If each server has its"
                            + " own files, an administrator can set `files: false` to allow more sessions",
                    app.title()));
        return localView.sessions().values().stream()
                .filter(session -> conflictsWith(session, key))
                .findFirst()
                .map(other -> Message.of(
                        "start.one-per-account",
                        "you already have a session of {title} on {node} (named {name}): this app"
                                + " allows only one session per account",
                        app.title(),
                        other.node(),
                        other.key().name()));
    }

    private static boolean conflictsWith(Session session, SessionKey key) {
        return session.state().isLive()
                && session.owner().equals(key.owner())
                && session.app().equals(key.app())
                && !session.key().equals(key);
    }
}
