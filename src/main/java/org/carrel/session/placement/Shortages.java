package org.carrel.session.placement;

import java.util.List;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;

/// Why there is no room, in words.
final class Shortages {
    private static final int NAMED_MOST = 3;

    private Shortages() {}

    /// What is missing, and how much there is.
    static String of(KnownNodes knownNodes, PlacementRequest placementRequest) {
        List<NodeName> candidates = knownNodes.candidates(placementRequest);
        String loads = candidates.stream()
                .limit(NAMED_MOST)
                .flatMap(node -> knownNodes.member(node).stream())
                .map(member -> member.name() + " " + shortage(member.load(), placementRequest.demand()))
                .collect(Collectors.joining("; "));
        String more = candidates.size() > NAMED_MOST
                ? "; and " + (candidates.size() - NAMED_MOST) + " other servers are full"
                : "";
        return "no server has free capacity right now: " + loads + more + "; stop a session or try again later";
    }

    private static String shortage(NodeLoad load, Resources demand) {
        int places = load.capacity().sessions();
        if (load.live() >= places) return "has all " + places + " session slots in use";
        Resources free = load.capacity().total().minus(load.committed());
        if (demand.memoryBytes() > free.memoryBytes())
            return "has " + (free.memoryBytes() >> 20) + " MiB of memory free, but the session needs "
                    + (demand.memoryBytes() >> 20) + " MiB";
        if (demand.cpuMillis() > free.cpuMillis())
            return "has " + free.cpuMillis() / 1000.0 + " cores free, but the session needs "
                    + demand.cpuMillis() / 1000.0;
        if (demand.gpus() > free.gpus())
            return "has " + free.gpus() + " of " + load.capacity().total().gpus() + " GPUs free, but the session needs "
                    + demand.gpus();
        return "was full a moment ago";
    }
}
