package org.carrel.web.rest;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;

/// The highest phi that the other nodes report for each node. A node monitors at most nine nodes and never itself, so
/// it knows the phi of the rest only from these reports. The highest value counts, because one monitoring node is
/// enough to make a node suspect.
/// @param source the nodes whose reports were read
record ReportedPhi(Map<NodeName, OtherNode> source, Map<NodeId, Double> highest) {
    static final ReportedPhi NONE = new ReportedPhi(Map.of(), Map.of());

    /// Returns the values for a view, or this instance if the view has the same reports.
    ReportedPhi updatedTo(View view) {
        if (view.others() == source) return this;
        Map<NodeId, Double> values = new HashMap<>();
        for (OtherNode reporter : view.others().values()) {
            // The last report of a node that does not respond is out of date.
            if (view.mayBeUnreachable(reporter.name())) continue;
            reporter.hint().ifPresent(hint -> hint.watches().forEach((id, phi) -> values.merge(id, phi, Math::max)));
        }
        return new ReportedPhi(view.others(), values);
    }

    Optional<Double> of(NodeId node) {
        return Optional.ofNullable(highest.get(node));
    }
}
