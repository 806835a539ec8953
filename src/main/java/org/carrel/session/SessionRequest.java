package org.carrel.session;

import java.util.Optional;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;
import org.carrel.base.http.RequestId;

/// What a user asks for.
/// @param ticket    names the request: asking again with the same one goes on with it
/// @param on        the machine the user has chosen; no other will do
/// @param elsewhere the user's word not to wait for machines that are silent and may hold the session
/// @param selection what the user has chosen of the app, and may
/// @param waits     in line while there is no room, asking again within 60 s; else it is refused
public record SessionRequest(
        SessionKey key,
        RequestId ticket,
        Optional<NodeName> on,
        Selection selection,
        boolean elsewhere,
        boolean waits) {
    /// As it begins where nobody chooses.
    public SessionRequest(SessionKey key, RequestId ticket, Optional<NodeName> on, boolean elsewhere, boolean waits) {
        this(key, ticket, on, Selection.NONE, elsewhere, waits);
    }

    /// Anywhere, now or not at all.
    public static SessionRequest now(SessionKey key, RequestId ticket) {
        return new SessionRequest(key, ticket, Optional.empty(), false, false);
    }
}
