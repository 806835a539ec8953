package org.carrel.cluster.view;

import java.time.Instant;
import java.util.List;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;

/// What a node says of itself.
/// @param committed reserved, starting and running together, and what guests take
/// @param cpuPercent of the whole machine, 0 to 100
/// @param memoryUsedBytes of the whole machine
/// @param isolation a sentence on what keeps users apart here
/// @param metadata what it was told to remember
/// @param guests who works there beside its sessions
public record NodeFacts(
        NodeName name,
        String version,
        Instant since,
        Capacity capacity,
        Resources committed,
        int sessions,
        int starting,
        int queued,
        boolean draining,
        double cpuPercent,
        long memoryUsedBytes,
        long memoryTotalBytes,
        double load1,
        String isolation,
        Metadata metadata,
        List<Guest> guests) {
    public NodeFacts {
        guests = List.copyOf(guests);
    }
}
