package org.carrel.feature.homes.service;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;

/// Asks other nodes directly for the locations of home directories. Use this class before an operation that must not
/// rely on outdated locations.
final class LocationRefresh {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private LocationRefresh() {}

    /// @return the nodes in `from` that did not respond
    static Set<NodeName> from(Set<NodeName> from, HomeRegistry registry, View view, Nodes nodes)
            throws InterruptedException {
        Map<NodeName, OtherNode> asked = new HashMap<>(view.others());
        asked.keySet().retainAll(from);
        BucketDigests known = HomeRecord.digests(registry.all());
        Nodes.Responses<HomeLocations> responses = nodes.listedIn(
                new View(0, Map.of(), Map.of(), List.of(), asked),
                TIMEOUT,
                node -> node.api(HomeService.class).locationsDifferingFrom(known));
        responses.answers().values().forEach(registry::merge);
        return responses.unreachable();
    }
}
