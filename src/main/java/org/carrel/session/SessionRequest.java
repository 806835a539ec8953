package org.carrel.session;

import java.util.Optional;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionKey;

/// A user's request for a session.
/// @param ticket the request's ID. A repeated request with the same ticket continues the same attempt
/// @param on the node that the user selected; if present, no other node is considered
/// @param elsewhere true if the user chose not to wait for unreachable nodes, although one of them may already run the
///     session. For a job, true if no earlier request had this ticket
/// @param selection the options that the user selected and is allowed to use
/// @param waits what happens if there is no capacity: true queues the request, and false refuses it. The caller must
///     repeat a queued request within 60 seconds
public record SessionRequest(
        SessionKey key,
        RequestId ticket,
        Optional<NodeName> on,
        Selection selection,
        boolean elsewhere,
        boolean waits,
        Purpose purpose) {
    /// Creates a request with the purpose that its key implies.
    public SessionRequest(
            SessionKey key,
            RequestId ticket,
            Optional<NodeName> on,
            Selection selection,
            boolean elsewhere,
            boolean waits) {
        this(key, ticket, on, selection, elsewhere, waits, Purpose.of(key));
    }

    /// Creates a request with the app's default options.
    public SessionRequest(SessionKey key, RequestId ticket, Optional<NodeName> on, boolean elsewhere, boolean waits) {
        this(key, ticket, on, Selection.NONE, elsewhere, waits);
    }

    /// Returns a request that accepts any node and is refused instead of being queued.
    public static SessionRequest now(SessionKey key, RequestId ticket) {
        return new SessionRequest(key, ticket, Optional.empty(), false, false);
    }
}
