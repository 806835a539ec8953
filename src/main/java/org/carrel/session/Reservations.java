package org.carrel.session;

import java.util.Optional;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.PlacementCall;

/// Lets session placement query a node's agent and reserve capacity on that node.
public interface Reservations {
    /// @param call any placement call except a lock operation
    /// @return the response, or empty if the agent could not decide in time and the caller must retry
    Optional<NodeAnswer> answer(PlacementCall call) throws InterruptedException;

    /// Returns a number that increases each time the node starts.
    long epoch();
}
