package org.carrel.domain.node;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.session.Session;

/// A node's response to a `NodeEvent`.
public sealed interface NodeAnswer {
    record Granted(Session session) implements NodeAnswer {}

    record Existing(Session session) implements NodeAnswer {}

    /// @param shortage a sentence that states which resource is lacking and how much is available
    record Full(String shortage, Duration retryAfter) implements NodeAnswer {}

    record Draining() implements NodeAnswer {}

    /// The request cannot succeed, for example because the session would not fit even on the empty node.
    /// @param reason a sentence that includes what to do next
    record Impossible(String reason) implements NodeAnswer {}

    /// @param session the session's current state, or empty if the session does not exist or does not belong to the
    ///     requester
    record Current(Optional<Session> session) implements NodeAnswer {}

    /// The response to a placement query.
    /// @param epoch the node's epoch
    /// @param existingSession the live session for the key, or otherwise the session that this request started
    /// @param laterToken a token that is later than the requester's, which means that a reservation would be
    ///     rejected
    /// @param contested whether another requester recently used a token that this requester's lock server does not
    ///     know about
    /// @param hasRoom whether the session fits after the requests that have waited longer are served
    /// @param waitersAhead the number of requests that have waited longer
    /// @param canceled whether this request was canceled on this node
    /// @param warm whether a warm session of the app is ready
    /// @param problem a sentence from the agent that explains why the app cannot start on this node now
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
            Optional<String> problem)
            implements NodeAnswer {
        public Report withoutWarm() {
            return with(false, problem);
        }

        public Report withProblem(Optional<String> reason) {
            return with(warm, reason);
        }

        private Report with(boolean warm, Optional<String> reason) {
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

    /// No session was started, because the node has restarted since the query.
    record Restarted(long epoch) implements NodeAnswer {}

    /// The request was canceled on this node or removed from the queue.
    record Withdrawn() implements NodeAnswer {}

    /// The result of an event that needs no response.
    record Nothing() implements NodeAnswer {}
}
