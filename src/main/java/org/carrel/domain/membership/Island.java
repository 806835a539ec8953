package org.carrel.domain.membership;

import static org.carrel.domain.Require.require;

import java.util.Set;

/// A cluster as one of its members sees it. Nodes with the same cluster key can form separate clusters (split brain),
/// which are called islands. The smaller island eventually merges into the larger; see `ClusterFormation`.
/// @param id the ID that was generated when the island was created, 1 to 64 characters
/// @param reachable the number of reachable members, including the reporting node; at least 1
/// @param oldest the member that has been in the island longest
/// @param members all members, reachable or not, in the format of `MembershipClaim.self`; at most 1000
public record Island(String id, int reachable, String oldest, Set<String> members) {
    public static final int MAX_MEMBERS = 1000;

    public Island {
        require(!id.isEmpty() && id.length() <= 64, "the ID of a cluster partition must have 1 to 64 characters");
        require(reachable >= 1, "a cluster partition must have at least one reachable member");
        require(members.size() <= MAX_MEMBERS, "a cluster partition can have at most " + MAX_MEMBERS + " members");
        members = Set.copyOf(members);
    }

    /// Returns whether this cluster must merge into the `other` cluster. The cluster with more reachable nodes
    /// survives. In a tie, the cluster with the lower `oldest` value survives. Both sides therefore reach the same
    /// decision.
    boolean yieldsTo(Island other) {
        if (reachable != other.reachable) return reachable < other.reachable;
        return oldest.compareTo(other.oldest) > 0;
    }

    /// Returns whether the local node was removed from its cluster, for example by an administrator while the node
    /// was unreachable. Call this method on a peer's view of the cluster. That view counts only if it has at least
    /// as many reachable nodes as `ours`.
    /// @param self the local node's member ID
    /// @param ours the local node's view of the cluster
    boolean hasRemoved(String self, Island ours) {
        return id.equals(ours.id) && !members.contains(self) && reachable >= ours.reachable;
    }

    /// Returns whether members were replaced without the local node learning of it. Nodes accept member lists only
    /// from runs that they know, so a node cannot catch up if all those runs ended while it was unreachable. Call
    /// this method on a peer's view of the cluster.
    /// @param peer that peer's member ID
    /// @param ours the local node's view of the cluster
    boolean supersedes(String peer, Island ours) {
        return id.equals(ours.id)
                && !ours.members.contains(peer)
                && !members.containsAll(ours.members)
                && reachable > ours.reachable;
    }

    /// @param self the member ID of a node in this island
    boolean isSameAs(Island other, String self) {
        return id.equals(other.id) || other.members.contains(self);
    }
}
