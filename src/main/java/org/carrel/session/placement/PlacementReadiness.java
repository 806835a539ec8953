package org.carrel.session.placement;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.session.SessionRequest;

/// Decides whether this gateway knows enough about the other nodes to handle a start request.
/// @param hasJoined whether this node has finished discovering the other cluster members
record PlacementReadiness(BooleanSupplier hasJoined, JoinWait joinWait, NodeTracker nodeTracker, Views views) {
    boolean isReady() {
        return hasJoined.getAsBoolean();
    }

    /// Waits until this node knows the other members and their roles. A client in the queue asks again by itself, so
    /// its request does not wait.
    void awaitMembers(SessionRequest start) throws InterruptedException {
        if (!start.waits()) joinWait.awaitWhile(() -> !isReady() || joinWait.lacksReport());
    }

    /// Returns whether the request must wait for a joining node. Any member without a report may already run the
    /// session. Other joining nodes matter only if no node is eligible without them.
    boolean needsJoiningNode(PlacementRequest request) {
        if (joinWait.lacksReport()) return true;
        Optional<NodeName> home = request.home() instanceof HomeLocation.Local local ? local.node() : Optional.empty();
        return request.chosen().or(() -> home).map(joinWait::isJoining).orElseGet(joinWait::isAnyJoining)
                && views.current().live(request.key()).isEmpty()
                && nodeTracker.current().candidates(request).isEmpty();
    }
}
