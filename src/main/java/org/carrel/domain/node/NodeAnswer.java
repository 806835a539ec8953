package org.carrel.domain.node;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;

/// A node's response to a `NodeEvent`.
public sealed interface NodeAnswer {
    record Granted(Session session) implements NodeAnswer {}

    record Existing(Session session) implements NodeAnswer {}

    /// @param shortage a sentence that states which resource is lacking and how much is available
    record Full(String shortage, Duration retryAfter) implements NodeAnswer {}

    record Draining() implements NodeAnswer {}

    /// The request cannot succeed, for example because the session would not fit even on the empty node.
    /// @param reason a sentence that includes what to do next
    record Impossible(Message reason) implements NodeAnswer {}

    /// @param session the session's current state, or empty if the session does not exist or does not belong to the
    ///     requester
    record Current(Optional<Session> session) implements NodeAnswer {}

    /// The response to a placement query.
    /// @param epoch a number that increases each time the node restarts
    /// @param existingSession the live session for the session key. If there is none, the session that this request
    ///     started
    /// @param laterToken present if the node has seen a later fencing token than the requester's. The node would
    ///     then reject a reservation
    /// @param contested whether a recent competing request may be unknown to the requester's lock server
    /// @param hasRoom whether the session fits in the capacity that longer-waiting requests leave free
    /// @param waitersAhead the number of requests that have waited longer
    /// @param canceled whether this request was canceled on this node
    /// @param warm whether a warm session of the app is ready
    /// @param problem a sentence that explains why the app cannot start on this node now
    record Report(
            NodeLoad load,
            long epoch,
            boolean draining,
            Optional<Session> existingSession,
            Optional<FencingToken> laterToken,
            boolean contested,
            boolean hasRoom,
            int waitersAhead,
            boolean canceled,
            boolean warm,
            Optional<Message> problem)
            implements NodeAnswer {
        public Report withoutWarm() {
            return with(false, problem);
        }

        public Report withExisting(Session session) {
            return withSession(Optional.of(session));
        }

        public Report withoutExisting() {
            return withSession(Optional.empty());
        }

        private Report withSession(Optional<Session> session) {
            return new Report(
                    load,
                    epoch,
                    draining,
                    session,
                    laterToken,
                    contested,
                    hasRoom,
                    waitersAhead,
                    canceled,
                    warm,
                    problem);
        }

        public Report withProblem(Optional<Message> reason) {
            return with(warm, reason);
        }

        private Report with(boolean warm, Optional<Message> reason) {
            return new Report(
                    load,
                    epoch,
                    draining,
                    existingSession,
                    laterToken,
                    contested,
                    hasRoom,
                    waitersAhead,
                    canceled,
                    warm,
                    reason);
        }
    }

    /// No session was started, because another request used a later fencing token.
    record Superseded(FencingToken by) implements NodeAnswer {}

    /// The node rejected the reservation, because the node restarted after it answered the placement query.
    record Restarted(long epoch) implements NodeAnswer {}

    /// The request was canceled on this node or removed from the queue.
    record Withdrawn() implements NodeAnswer {}

    /// The result of an event that needs no response.
    record Nothing() implements NodeAnswer {}
}
