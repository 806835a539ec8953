package org.carrel.feature.homes.service;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.feature.homes.model.MoveRequest;
import org.carrel.session.Homes;

/// Starts and follows the move that a waiting start calls for. All gateways ask the leading gateway, so that one
/// `MoveLedger` counts the starts of the whole cluster.
public interface MovePlanner {
    /// @param location the home's location, which the caller may not know yet
    record Outcome(Homes.Advice advice, Optional<HomeLocations.Entry> location) {}

    Outcome plan(MoveRequest request) throws IOException, InterruptedException;
}
