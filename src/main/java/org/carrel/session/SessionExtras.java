package org.carrel.session;

import java.util.Map;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;

/// Provides the environment variables and labels that a new session gets in addition to those in its app's settings.
@FunctionalInterface
public interface SessionExtras {
    SessionExtras NONE = (session, app, path) -> new Pieces(Map.of(), Map.of());

    /// @param path the session's URL path without a trailing slash, or an empty string for `/`
    Pieces of(Session session, App app, String path);

    /// @param environment additional variables; the app's own variables take precedence
    /// @param labels at most 16 labels, for engines that support them
    /// @param accessToken whether the session can receive its user's access token; see `Node.accessToken`
    record Pieces(Map<String, String> environment, Map<String, String> labels, boolean accessToken) {
        public Pieces(Map<String, String> environment, Map<String, String> labels) {
            this(environment, labels, false);
        }

        public Pieces {
            environment = Map.copyOf(environment);
            labels = Map.copyOf(labels);
        }
    }
}
