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
/// @param overcommit present if the node admits sessions by their measured use
/// @param isolation a sentence that describes how the node isolates users
/// @param metadata the node's stored metadata
/// @param guests the users who work directly in an attached server on the node
public record NodeFacts(
        NodeName name,
        String version,
        Instant since,
        Capacity capacity,
        Resources committed,
        Optional<Overcommit> overcommit,
        SessionCounts sessions,
        boolean draining,
        MachineReading machine,
        String isolation,
        Metadata metadata,
        List<Guest> guests) {
    public NodeFacts {
        guests = List.copyOf(guests);
    }

    /// Describes a node without sessions, measurements or metadata.
    public static NodeFacts empty(NodeName name, String version, Instant since, Capacity capacity) {
        return new NodeFacts(
                name,
                version,
                since,
                capacity,
                Resources.NONE,
                Optional.empty(),
                SessionCounts.NONE,
                false,
                MachineReading.NONE,
                "",
                Metadata.NONE,
                List.of());
    }

    /// Returns the load with which a user's new session competes.
    public NodeLoad load() {
        int live = sessions.inUse() - sessions.asleep() + guests.size();
        return new NodeLoad(capacity, committed, live, sessions.starting(), sessions.queued(), overcommit);
    }

    public boolean hasEngine() {
        return capacity.engine().isPresent();
    }
}
