package org.carrel.domain.placement;

import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;

/// The final result of a placement.
public sealed interface PlacementOutcome {
    /// @param session the session as its node reported it
    /// @param isNew true if this request started the session, false if the session already existed
    record Placed(NodeName node, Session session, boolean isNew) implements PlacementOutcome {}

    /// No session was started, and waiting would not help.
    /// @param reason a sentence that includes what to do next
    record Unplaceable(Message reason) implements PlacementOutcome {}

    /// The user canceled the request or left.
    record Abandoned(Message reason) implements PlacementOutcome {
        public static final Message CANCELED = Message.of("start.canceled", "the user canceled the start");
        static final Message ALREADY_CANCELED =
                Message.of("start.already-canceled", "this request was already canceled");
    }
}
