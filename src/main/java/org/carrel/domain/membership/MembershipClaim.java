package org.carrel.domain.membership;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;

/// What a node says of its place in the cluster when it is asked, or when it asks.
/// @param cluster the name of the cluster it belongs to
/// @param address of its membership, host:port, at most 300 characters
/// @param run     of this run of its membership: after a restart it is another
/// @param door    where it can be asked
/// @param island  it is a member of; empty while it looks for one
public record MembershipClaim(
        NodeId node,
        NodeName name,
        String cluster,
        String address,
        String run,
        Candidate door,
        Optional<Island> island) {
    public MembershipClaim {
        require(
                cluster.length() <= 40 && !address.isEmpty() && address.length() <= 300,
                "invalid membership information: the node's address or the cluster ID has an invalid length");
        require(run.length() <= 64, "the ID of a node's current process can have at most 64 characters");
    }

    /// this run, apart from the one before at the same address
    public String self() {
        return address + "#" + run;
    }
}
