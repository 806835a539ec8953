package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.HomeMobility;
import org.carrel.feature.homes.model.MoveDecision;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.model.MoveRequest;
import org.carrel.session.Homes;
import org.carrel.session.placement.Placements;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers a placement's question whether its home moves, by asking the leading gateway.
/// @param isEnabled whether the settings allow automatic moves
/// @param hasReplicas whether the settings allow replicas
/// @param hasSystemAccount tests whether the settings assign a system account. Only predictions use it, because
///     the source node knows who really owns a home
public record MoveAdviser(
        LocalHomes homes,
        MovePlanner local,
        Placements placements,
        Views views,
        Nodes nodes,
        BooleanSupplier isEnabled,
        boolean hasReplicas,
        Predicate<Owner> hasSystemAccount)
        implements HomeMobility {
    private static final Logger log = LoggerFactory.getLogger(MoveAdviser.class);

    Homes.Advice advise(PlacementRequest placement, Duration expectedWait) throws InterruptedException {
        if (Replicator.hasNoPartner(views.current()) || reasonNotToMove().isPresent()) return Homes.Advice.STAY;
        Optional<MoveRequest> request = MoveRequest.of(placement, placements.knownNodes(), expectedWait);
        if (request.isEmpty()) return Homes.Advice.STAY;
        NodeName leader = placements.leadingGateway();
        try {
            MovePlanner.Outcome outcome =
                    (leader.equals(homes.me()) ? local : nodes.at(leader).api(MovePlanner.class)).plan(request.get());
            outcome.location()
                    .ifPresent(it -> homes.registry()
                            .merge(HomeLocations.EMPTY.with(request.get().owner(), it)));
            return outcome.advice();
        } catch (IOException unreachable) {
            // The placement asks again if it has to wait, and another gateway leads by then.
            log.debug("could not plan the move of a home directory leader={} cause={}", leader, unreachable.toString());
            return Homes.Advice.STAY;
        }
    }

    /// See `Homes.mayMove`. Only a group folder or a system account keeps a home on a draining node.
    boolean mayMove(PlacementRequest placement, KnownNodes known) {
        if (reasonNotToMove().isPresent()) return false;
        Optional<MoveRequest> request = MoveRequest.of(placement, known, Duration.ZERO);
        if (request.isEmpty()) return false;
        Owner owner = request.get().owner();
        if (owner instanceof UserId && hasSystemAccount.test(owner)) return false;
        if (!request.get().homeProblem().equals(Optional.of(MoveReason.DRAINING))) return mayMoveIfFull(owner);
        return homes.registry()
                .of(owner)
                .filter(homes.folderNodesOf(owner)::contains)
                .isEmpty();
    }

    @Override
    public Optional<Message> reasonNotToMove() {
        if (!isEnabled.getAsBoolean())
            return Optional.of(Message.of("home.moves-off", "the setting homes.automatic-moves is off"));
        if (!hasReplicas)
            return Optional.of(
                    Message.of("home.moves-need-replicas", "automatic moves need replicas, which are turned off"));
        // COMPAT(0.17.0): Older nodes do not support automatic moves.
        if (MinimumVersion.V0_18.isMissedByANode(views.current()))
            return Optional.of(
                    Message.of("home.moves-need-upgrade", "automatic moves start when all nodes have been upgraded"));
        return Optional.empty();
    }

    @Override
    public boolean mayMoveIfFull(Owner owner) {
        Optional<NodeName> home = homes.registry().of(owner);
        if (home.isEmpty()) return true;
        return reasonNotToMove().isEmpty()
                && owner instanceof UserId
                && !homes.folderNodesOf(owner).contains(home.get())
                && homes.registry()
                        .history()
                        .lastMove(owner, home.get())
                        .filter(last -> last.reason() == MoveReason.MANUAL
                                && last.age().compareTo(MoveDecision.MANUAL_STAY) < 0)
                        .isEmpty();
    }
}
