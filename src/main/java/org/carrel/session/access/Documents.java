package org.carrel.session.access;

import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;

/// The published items that gateways serve without a session (docs/adr/0110).
public interface Documents {
    Documents NONE = new Documents() {
        @Override
        public Optional<Document> find(SessionId id) {
            return Optional.empty();
        }

        @Override
        public Result open(Principal reader, AppId app, String name) {
            return new NeedsSession();
        }
    };

    /// Finds a document without checking access. Event loops call this method, so it must not block.
    Optional<Document> find(SessionId id);

    /// Decides on a request to start an app under a session name.
    Result open(Principal reader, AppId app, String name);

    sealed interface Result {}

    record Opened(Document document) implements Result {}

    /// @param reason reveals that the app exists, so show it only to the app's audience
    record Refused(Message reason) implements Result {}

    record NeedsSession() implements Result {}
}
