package org.carrel.domain.placement;

import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;

/// A session to place, and the requirements for its node.
/// @param demand the resources to reserve for the session
/// @param labels the labels that the node must have, with these values
/// @param chosen the node that the user selected, if any. No other node is then eligible
/// @param selection the options that the user selected, which `demand` and `labels` already reflect
/// @param engine the engine that the node must have, or empty if the node must have none
public record PlacementRequest(
        SessionKey key,
        Resources demand,
        Guarantees guarantees,
        Map<String, String> labels,
        Optional<NodeName> chosen,
        HomeLocation home,
        PlacementStrategy strategy,
        Selection selection,
        Purpose purpose,
        Optional<String> engine) {
    public PlacementRequest {
        labels = Map.copyOf(labels);
    }

    /// Creates a request without constraints that uses the spread strategy.
    public static PlacementRequest of(SessionKey key, Resources demand) {
        return new PlacementRequest(
                key,
                demand,
                Guarantees.ALL,
                Map.of(),
                Optional.empty(),
                new HomeLocation.Shared(),
                PlacementStrategy.SPREAD,
                Selection.NONE,
                Purpose.of(key),
                Optional.empty());
    }

    /// Creates a request with the app's constraints that uses the spread strategy.
    /// @param app the app with the selected options applied
    public static PlacementRequest of(SessionKey key, App app) {
        return new PlacementRequest(
                key,
                app.demand(),
                app.guarantees(),
                app.needs(),
                Optional.empty(),
                HomeLocation.SHARED,
                PlacementStrategy.SPREAD,
                app.choices().made(),
                Purpose.of(key),
                app.engine());
    }

    /// Returns whose directory the session uses. If the session uses the app's storage, this is the owner of that
    /// storage. Otherwise it is the session's user.
    public Owner homeOwner() {
        return home instanceof HomeLocation.Local local ? local.storage().orElse(key.owner()) : key.owner();
    }

    /// Returns what a node with this load charges for the session.
    public Resources chargeOn(NodeLoad load) {
        return load.charge(key.app(), demand, guarantees);
    }

    public boolean runsAtMostOnce() {
        return purpose.runsAtMostOnce();
    }

    public boolean fitsIn(NodeLoad load) {
        return load.fits(chargeOn(load));
    }

    /// See [NodeLoad#utilizationWith].
    public long utilizationOf(NodeLoad load) {
        return load.utilizationWith(chargeOn(load));
    }

    public PlacementRequest on(NodeName node) {
        return new PlacementRequest(
                key, demand, guarantees, labels, Optional.of(node), home, strategy, selection, purpose, engine);
    }

    public PlacementRequest with(HomeLocation other) {
        return new PlacementRequest(
                key, demand, guarantees, labels, chosen, other, strategy, selection, purpose, engine);
    }

    public PlacementRequest with(PlacementStrategy other) {
        return new PlacementRequest(key, demand, guarantees, labels, chosen, home, other, selection, purpose, engine);
    }

    public PlacementRequest with(Purpose other) {
        return new PlacementRequest(key, demand, guarantees, labels, chosen, home, strategy, selection, other, engine);
    }

    public PlacementRequest withLabels(Map<String, String> others) {
        return new PlacementRequest(
                key, demand, guarantees, others, chosen, home, strategy, selection, purpose, engine);
    }
}
