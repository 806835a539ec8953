package org.carrel.domain.placement;

import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;

/// The final result of a placement.
public sealed interface PlacementOutcome {
    /// @param session the session as its node reported it
    /// @param isNew true if this request started the session, false if the session already existed
    record Placed(NodeName node, Session session, boolean isNew) implements PlacementOutcome {}

    /// No session was started, and waiting would not help.
    /// @param reason a sentence that includes what to do next
    record Unplaceable(String reason) implements PlacementOutcome {}

    /// The user canceled the request or left.
    record Abandoned(String reason) implements PlacementOutcome {}
}
