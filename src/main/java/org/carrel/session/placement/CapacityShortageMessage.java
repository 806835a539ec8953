package org.carrel.session.placement;

import java.util.List;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;

/// Builds the message that explains why no node has capacity for a session.
final class CapacityShortageMessage {
    private static final int MAX_LISTED_NODES = 3;

    private CapacityShortageMessage() {}

    /// Describes which resource the candidate nodes lack, and how much of it is free.
    static String of(KnownNodes knownNodes, PlacementRequest placementRequest) {
        List<NodeName> candidates = knownNodes.candidates(placementRequest);
        String loads = candidates.stream()
                .limit(MAX_LISTED_NODES)
                .flatMap(node -> knownNodes.member(node).stream())
                .map(member -> member.name() + " "
                        + shortage(member.load().withIdleAsleep(), placementRequest.chargeOn(member.load())))
                .collect(Collectors.joining("; "));
        String more = candidates.size() > MAX_LISTED_NODES
                ? "; and " + (candidates.size() - MAX_LISTED_NODES) + " other servers are full"
                : "";
        String summary = hasRoomOnlyAwayFromHome(knownNodes, placementRequest, candidates)
                ? "the server with your files is full, and the files cannot move to another server right now: "
                : "no server has free capacity right now: ";
        return summary + loads + more + "; stop a session or try again later";
    }

    private static boolean hasRoomOnlyAwayFromHome(
            KnownNodes knownNodes, PlacementRequest request, List<NodeName> candidates) {
        return knownNodes.bestPrepared(request.with(HomeLocation.SHARED)).stream()
                .anyMatch(node -> !candidates.contains(node.name()) && request.fitsIn(node.load()));
    }

    private static String shortage(NodeLoad load, Resources requested) {
        Resources demand = load.capacity().counted(requested);
        int slots = load.capacity().sessions();
        if (load.live() >= slots) return "has all " + slots + " session slots in use";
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
