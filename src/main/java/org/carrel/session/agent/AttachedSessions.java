package org.carrel.session.agent;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.kind.KindDriver;
import org.carrel.cluster.view.View;

/// What is special about sessions in a server that runs already: an account has one on each machine, and where the
/// account's files are the same on all machines, one altogether, because two would write the same files.
final class AttachedSessions {
    private AttachedSessions() {}

    /// Why this one can't be begun on this node, with the next step.
    static Optional<String> obstacle(SessionKey key, App app, Optional<KindDriver> kind, View here) {
        if (app.attachment().isEmpty()) return Optional.empty();
        boolean sameFiles = kind.map(driver -> driver.keepsFiles(app))
                .orElseGet(() -> app.where().files().orElse(false));
        if (sameFiles && !key.name().equals(SessionKey.DEFAULT_NAME))
            return Optional.of(app.title() + " allows only one session per user, because all servers share the user's"
                    + " files. Open the app without a session name. If each server has its own"
                    + " files, an administrator can set `files: false` to allow more sessions");
        return here.sessions().values().stream()
                .filter(session -> isOther(session, key))
                .findFirst()
                .map(other -> "you already have a session of " + app.title() + " on " + other.node() + " (named "
                        + other.key().name() + "): this app allows only one session per account");
    }

    private static boolean isOther(Session session, SessionKey key) {
        return session.state().isLive()
                && session.owner().equals(key.owner())
                && session.app().equals(key.app())
                && !session.key().equals(key);
    }
}
