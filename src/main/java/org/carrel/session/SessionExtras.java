package org.carrel.session;

import java.util.Map;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;

/// What a new session is given beside what its app says.
@FunctionalInterface
public interface SessionExtras {
    SessionExtras NONE = (session, app, path) -> new Pieces(Map.of(), Map.of());

    /// @param path under which browsers reach it, without a last `/`; empty: `/`
    Pieces of(Session session, App app, String path);

    /// @param environment variables; where the app names the same, the app's hold
    /// @param labels      for engines that put some on what they run; at most 16
    /// @param accessToken whether it has a place for one of its user's provider, see `Node.accessToken`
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
