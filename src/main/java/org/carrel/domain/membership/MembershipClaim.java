package org.carrel.domain.membership;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;

/// A node's description of its own cluster membership, which it sends in probes and in responses to probes.
/// @param cluster the name of the node's cluster
/// @param address the node's membership address as host:port, at most 300 characters
/// @param run an ID that changes whenever the node's membership restarts
/// @param peer the address of the node's peer port
/// @param island the node's island, or empty while the node is looking for a cluster
public record MembershipClaim(
        NodeId node,
        NodeName name,
        String cluster,
        String address,
        String run,
        Candidate peer,
        Optional<Island> island) {
    public MembershipClaim {
        require(
                cluster.length() <= 40 && !address.isEmpty() && address.length() <= 300,
                "invalid membership information: the node's address or the cluster ID has an invalid length");
        require(run.length() <= 64, "the ID of a node's current process can have at most 64 characters");
    }

    /// Returns the node's member ID in the form `address#run`. A node that joins again from the same address has a
    /// new ID.
    public String self() {
        return address + "#" + run;
    }
}
