package org.carrel.domain.membership;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// The information from which a node decides whether to join a cluster, create a cluster or wait.
/// @param self this node's current membership claim
/// @param looking how long this node has been looking for a cluster, or has been a member
/// @param echoAwaited whether this node announces itself by multicast and has not yet received its own announcement
/// @param quiet the time since the last new candidate was discovered
/// @param previousIsland the ID of the island to which this node belonged before it restarted
/// @param candidates the probe status of every candidate
/// @param receivedClaims the latest claim from each node that sent or answered a probe and authenticated with the
///     cluster key, keyed by membership address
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

    /// The latest claim from another node.
    /// @param age the time since the claim was received
    /// @param unchangedFor how long the node has been reporting the same members
    public record ReceivedClaim(MembershipClaim claim, Duration age, Duration unchangedFor) {}
}
