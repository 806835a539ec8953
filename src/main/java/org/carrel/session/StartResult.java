package org.carrel.session;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;

/// The result of a request to start a session. Only a node's agent makes this decision.
public sealed interface StartResult {
    record Granted(Session session) implements StartResult {}

    /// The session key already has a live session.
    record Existing(Session session) implements StartResult {}

    /// @param shortage a sentence that says which resource is lacking and how much is available
    record Full(Message shortage, Duration retryAfter) implements StartResult {}

    /// The request is queued, or is waiting for an unreachable node. To keep its position in the queue, the caller
    /// repeats the request with the same ticket.
    /// @param expected the remaining wait, if known
    record Waiting(PlacementStage reason, Duration retryAfter, Optional<ExpectedWait> expected) implements StartResult {
        public Waiting(PlacementStage reason, Duration retryAfter) {
            this(reason, retryAfter, Optional.empty());
        }
    }

    /// The user has reached a quota.
    record Limited(QuotaExceeded excess) implements StartResult {}

    record Draining() implements StartResult {}

    /// The session cannot start, for example because of an unknown app, an unsupported app kind or a full disk.
    /// @param reason a message that gives the cause and says what to do
    record Impossible(Message reason) implements StartResult {}
}
