package org.carrel.domain.placement;

import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;

/// What is to be placed, and what is asked of its node.
/// @param demand what it is counted with
/// @param labels a node must have all of them, with these values
/// @param chosen the machine the user picked; no other will do
/// @param selection what the user picked of the app's choices; `demand` and `labels` are with it
public record PlacementRequest(
        SessionKey key,
        Resources demand,
        Map<String, String> labels,
        Optional<NodeName> chosen,
        HomeLocation home,
        Strategy strategy,
        Selection selection) {
    public PlacementRequest {
        labels = Map.copyOf(labels);
    }

    /// Anywhere, spread.
    public static PlacementRequest of(SessionKey key, Resources demand) {
        return new PlacementRequest(
                key, demand, Map.of(), Optional.empty(), new HomeLocation.Shared(), Strategy.SPREAD, Selection.NONE);
    }

    /// The owner of the home that the session uses: its user, or its app's storage.
    public Owner homeOwner() {
        return home instanceof HomeLocation.Local local ? local.storage().orElse(key.owner()) : key.owner();
    }

    public PlacementRequest on(NodeName node) {
        return new PlacementRequest(key, demand, labels, Optional.of(node), home, strategy, selection);
    }

    public PlacementRequest with(HomeLocation other) {
        return new PlacementRequest(key, demand, labels, chosen, other, strategy, selection);
    }

    public PlacementRequest with(Strategy other) {
        return new PlacementRequest(key, demand, labels, chosen, home, other, selection);
    }

    public PlacementRequest needing(Map<String, String> others) {
        return new PlacementRequest(key, demand, others, chosen, home, strategy, selection);
    }
}
