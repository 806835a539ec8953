package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.Island;
import org.carrel.domain.membership.MembershipClaim;
import org.jspecify.annotations.Nullable;

/// The JSON form of a `MembershipClaim`, in which a node describes its cluster membership to other nodes.
/// @param island the group of nodes that this node has joined; absent while the node is still looking for a group
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ClaimInfo(
        String node,
        String name,
        String cluster,
        String address,
        String run,
        String door,
        @Nullable IslandInfo island) {
    /// The maximum size of a `ClaimInfo` that is encoded as JSON.
    public static final int MAX_BYTES = 128 << 10;

    public record IslandInfo(String id, int reachable, String oldest, List<String> members) {}

    public static ClaimInfo of(MembershipClaim claim) {
        return new ClaimInfo(
                claim.node().value(),
                claim.name().value(),
                claim.cluster(),
                claim.address(),
                claim.run(),
                claim.peer().toString(),
                claim.island()
                        .map(island -> new IslandInfo(
                                island.id(),
                                island.reachable(),
                                island.oldest(),
                                island.members().stream().sorted().toList()))
                        .orElse(null));
    }

    /// @throws IllegalArgumentException if a field is missing or invalid
    public MembershipClaim claim() {
        try {
            return new MembershipClaim(
                    new NodeId(node),
                    new NodeName(name),
                    cluster,
                    address,
                    run,
                    Candidate.of(door),
                    Optional.ofNullable(island)
                            .map(it -> new Island(it.id(), it.reachable(), it.oldest(), Set.copyOf(it.members()))));
        } catch (NullPointerException missing) {
            throw new IllegalArgumentException(
                    "the node's membership information is missing a required field", missing);
        }
    }
}
