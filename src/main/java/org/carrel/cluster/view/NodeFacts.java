package org.carrel.cluster.view;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.node.Overcommit;

/// The status that a node reports about itself.
/// @param committed the charges of all reserved, starting and running sessions, plus those that guests use
/// @param cpuPercent the CPU usage of the whole machine, from 0 to 100
/// @param memoryUsedBytes the memory usage of the whole machine
/// @param isolation a sentence that describes how the node isolates users
/// @param metadata the node's stored metadata
/// @param guests the users who work directly in an attached server on the node
/// @param asleep how many of the `sessions` sleep
/// @param overcommit present if the node admits sessions by their measured use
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
        List<Guest> guests,
        int asleep,
        Optional<Overcommit> overcommit) {
    public NodeFacts {
        guests = List.copyOf(guests);
    }

    /// Describes a node that reserves each session's demand in full.
    public NodeFacts(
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
        this(
                name,
                version,
                since,
                capacity,
                committed,
                sessions,
                starting,
                queued,
                draining,
                cpuPercent,
                memoryUsedBytes,
                memoryTotalBytes,
                load1,
                isolation,
                metadata,
                guests,
                0,
                Optional.empty());
    }

    /// Returns the load with which a user's new session competes.
    public NodeLoad load() {
        return new NodeLoad(capacity, committed, sessions - asleep + guests.size(), starting, queued, overcommit);
    }

    public boolean hasEngine() {
        return capacity.engine().isPresent();
    }
}
