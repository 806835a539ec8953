package org.carrel.domain.membership;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// The information from which a node decides whether to join a cluster, create a cluster or wait.
/// @param self this node's current membership claim
/// @param looking the time since this node began looking for a cluster. Once the node has joined, the time since it
///     joined
/// @param echoAwaited whether this node is still waiting to receive its own multicast announcement
/// @param quiet the time since the last new candidate was discovered
/// @param previousIsland the ID of this node's cluster before the node restarted
/// @param candidates the addresses at which other nodes may be listening, with their probe status
/// @param receivedClaims the latest claim from each node, keyed by membership address. Only nodes that authenticated
///     with the cluster key are included
public record JoinKnowledge(
        MembershipClaim self,
        Duration looking,
        boolean echoAwaited,
        Duration quiet,
        Optional<String> previousIsland,
        Map<Candidate, ProbeStatus> candidates,
        Map<String, ReceivedClaim> receivedClaims) {
    public JoinKnowledge {
        candidates = Map.copyOf(candidates);
        receivedClaims = Map.copyOf(receivedClaims);
    }

    /// The state of the probes to one candidate.
    /// @param wasMember whether the candidate was in this node's cluster before this node restarted
    /// @param failures the number of unanswered probes since the last response
    /// @param since the time since the last probe, or empty if the candidate was never probed
    /// @param pending whether a probe is waiting for its response
    public record ProbeStatus(boolean wasMember, int failures, Optional<Duration> since, boolean pending) {
        public static final ProbeStatus NEVER = new ProbeStatus(false, 0, Optional.empty(), false);

        boolean answered() {
            return since.isPresent() && !pending && failures == 0;
        }
    }

    /// The latest membership claim from another node.
    /// @param age the time since the claim was received
    /// @param unchangedFor how long that node has been reporting the same list of cluster members
    public record ReceivedClaim(MembershipClaim claim, Duration age, Duration unchangedFor) {}
}
