package org.carrel.feature.courses.model;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.Eligibility;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.Session;

/// Places people on the machines in thought, each session where there is most room, to learn how many fit.
public final class TrialPlacement {
    private final KnownNodes nodes;
    private Map<NodeName, NodeLoad> loads = new HashMap<>();

    /// @param staying sessions that will be there still; all else that runs now is thought away
    public TrialPlacement(KnownNodes nodes, List<Session> staying) {
        this.nodes = nodes;
        for (KnownNode node : nodes.members())
            loads.put(node.name(), new NodeLoad(node.load().capacity(), Resources.NONE, 0, 0, 0));
        for (Session session : staying)
            loads.computeIfPresent(session.node(), (_, load) -> load.plus(session.demand()));
    }

    /// All sessions of one person, or none of them.
    public boolean place(List<PlacementRequest> sessions) {
        Map<NodeName, NodeLoad> with = new HashMap<>(loads);
        for (PlacementRequest wanted : sessions) {
            Optional<NodeName> emptiest = nodes.members().stream()
                    .filter(node -> Eligibility.of(node, wanted).isEmpty())
                    .map(node -> Map.entry(node.name(), with.getOrDefault(node.name(), node.load())))
                    .filter(node -> node.getValue().fits(wanted.demand()))
                    .min(Comparator.comparingLong(node -> node.getValue().fillWith(wanted.demand())))
                    .map(Map.Entry::getKey);
            if (emptiest.isEmpty()) return false;
            with.computeIfPresent(emptiest.get(), (_, load) -> load.plus(wanted.demand()));
        }
        loads = with;
        return true;
    }
}
