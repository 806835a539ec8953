package org.carrel.feature.courses.model;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.MeasuredUse;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.Session;

/// Simulates placement to find out how many course participants fit in the cluster. Each session is assigned to the
/// least loaded node.
public final class TrialPlacement {
    private final KnownNodes nodes;
    private Map<NodeName, NodeLoad> loads = new HashMap<>();

    /// A current session that will still be running during the meeting.
    /// @param sleeps whether the session is expected to be asleep by then
    public record Remaining(Session session, Guarantees guarantees, boolean sleeps) {
        private NodeLoad addTo(NodeLoad load) {
            if (sleeps) return load.plus(0, new Resources(0, MeasuredUse.SLEEPER_BYTES));
            return load.plus(load.charge(session.app(), session.demand(), guarantees));
        }
    }

    /// @param remainingSessions the sessions that will still be running during the meeting. All other current
    ///     sessions are ignored
    public TrialPlacement(KnownNodes nodes, List<Remaining> remainingSessions) {
        this.nodes = nodes;
        for (KnownNode node : nodes.members())
            loads.put(node.name(), node.load().emptied());
        for (Remaining remaining : remainingSessions)
            loads.computeIfPresent(remaining.session().node(), (_, load) -> remaining.addTo(load));
    }

    /// Places all sessions of one participant. Returns false and places nothing if any of the sessions does not
    /// fit.
    public boolean place(List<PlacementRequest> sessions) {
        Map<NodeName, NodeLoad> newLoads = new HashMap<>(loads);
        for (PlacementRequest request : sessions) {
            Optional<NodeName> emptiest = nodes.bestPrepared(request).stream()
                    .map(node -> Map.entry(node.name(), newLoads.getOrDefault(node.name(), node.load())))
                    .filter(node -> request.fitsIn(node.getValue()))
                    .min(Comparator.comparingLong(node -> request.utilizationOf(node.getValue())))
                    .map(Map.Entry::getKey);
            if (emptiest.isEmpty()) return false;
            newLoads.computeIfPresent(emptiest.get(), (_, load) -> load.plus(request.chargeOn(load)));
        }
        loads = newLoads;
        return true;
    }
}
