package org.carrel.domain.placement;

import org.carrel.domain.machine.NodeName;

/// An input to a placement's state machine. Responses may be late, duplicated or lost.
public sealed interface PlacementEvent {
    /// A node responded to a call.
    /// @param call the original call, exactly as it was sent
    record ReplyReceived(NodeName from, PlacementCall call, PlacementReply reply) implements PlacementEvent {}

    /// The information about the cluster members has changed.
    record MembersChanged(KnownNodes knownNodes) implements PlacementEvent {}

    /// The user chose to start on another node instead of waiting for an unresponsive node.
    record StartElsewhere() implements PlacementEvent {}

    /// The user's home is moving, so no node is asked until `HomeSettled`.
    record HomeMoving(PlacementStage.MovingHome progress) implements PlacementEvent {}

    /// The move of the user's home has succeeded or failed.
    record HomeSettled() implements PlacementEvent {}

    /// The user is still waiting.
    record Renew() implements PlacementEvent {}

    record Cancel() implements PlacementEvent {}

    /// The user left without canceling the request.
    record Leave() implements PlacementEvent {}

    /// Time has passed.
    record Tick() implements PlacementEvent {}
}
