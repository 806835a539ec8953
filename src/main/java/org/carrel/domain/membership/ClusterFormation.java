package org.carrel.domain.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map.Entry;
import java.util.Optional;
import org.carrel.domain.membership.JoinKnowledge.ProbeStatus;
import org.carrel.domain.membership.JoinKnowledge.ReceivedClaim;
import org.carrel.domain.membership.JoinPlan.Move;

/// Decides whether a node joins a cluster, creates a cluster or waits.
///
/// The node probes candidates, which are addresses where other nodes may be listening. Only their recent messages
/// affect the decision. How a candidate was discovered does not matter. The node creates a cluster only if all of these
/// conditions hold:
/// * It has received its own mDNS announcement, which shows that it can also hear other nodes.
/// * It has probed all candidates and has discovered no new ones for a while.
/// * It has the lowest address among the responding nodes that have no cluster.
///
/// Separate clusters, called islands, can still form. The nodes of the smaller island then leave it and join the larger
/// one. A network partition removes no members, so it creates no islands. If a node was removed while unreachable, it
/// joins again when it returns.
public final class ClusterFormation {
    /// A membership claim from another node is ignored once the claim is older than this.
    static final Duration MAX_CLAIM_AGE = Duration.ofSeconds(5);
    /// A node may create a cluster only if it has discovered no new peer address for this long.
    public static final Duration QUIET_PERIOD = Duration.ofSeconds(3);
    /// If a node has not received its own announcement within this time, multicast is assumed not to work.
    static final Duration ECHO_TIMEOUT = Duration.ofSeconds(15);
    /// How long a restarted node waits for the members of its previous cluster to respond.
    static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(8);
    /// How long a node waits for a node with a lower address to create the cluster.
    static final Duration FOUNDER_TIMEOUT = Duration.ofSeconds(40);
    /// After a node joins a cluster, it gives that cluster this long to stabilize. Only then does the node consider
    /// merging with another cluster.
    static final Duration MERGE_DELAY = Duration.ofSeconds(5);
    /// The time that all nodes of a cluster need to learn of each other, even if some joined during a network
    /// partition. If a peer's member list omits this node for this long, this node has been removed.
    static final Duration CONVERGENCE_TIME = Duration.ofSeconds(10);
    /// How long a node waits for the current member list after a partition, before it joins the cluster again.
    static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(20);

    public static final int MAX_CONCURRENT_PROBES = 16;

    private ClusterFormation() {}

    public static JoinPlan decide(JoinKnowledge known) {
        Optional<Island> own = known.self().island();
        List<Candidate> ask = dueCandidates(known);
        return new JoinPlan(ask, own.isPresent() ? decideAsMember(known, own.get()) : decideAsNonMember(known));
    }

    /// Returns whether this node is a member that has nothing to decide until its members, candidates or claims change.
    public static boolean isSettled(JoinKnowledge known) {
        return known.self().island().isPresent()
                && known.candidates().isEmpty()
                && recentClaims(known).isEmpty();
    }

    private static Move decideAsMember(JoinKnowledge known, Island own) {
        if (known.looking().compareTo(MERGE_DELAY) < 0) return new Move.Stay();
        for (ReceivedClaim other : islands(known)) {
            Island theirs = other.claim().island().orElseThrow();
            String self = known.self().self();
            boolean isApart = !own.isSameAs(theirs, self) && own.yieldsTo(theirs);
            boolean wasRemoved = known.looking().compareTo(CONVERGENCE_TIME) >= 0
                    && other.unchangedFor().compareTo(CONVERGENCE_TIME) >= 0
                    && theirs.hasRemoved(self, own);
            boolean isOutdated = known.looking().compareTo(CATCH_UP_TIMEOUT) >= 0
                    && other.unchangedFor().compareTo(CATCH_UP_TIMEOUT) >= 0
                    && theirs.supersedes(other.claim().self(), own);
            if (isApart || wasRemoved || isOutdated)
                return new Move.Merge(other.claim().address(), theirs);
        }
        return new Move.Stay();
    }

    private static Move decideAsNonMember(JoinKnowledge known) {
        for (ReceivedClaim member : islands(known))
            return new Move.Join(
                    member.claim().address(), member.claim().island().orElseThrow());
        if (known.echoAwaited() && known.looking().compareTo(ECHO_TIMEOUT) < 0)
            return new Move.Wait("this node to receive its own mDNS announcement");
        if (known.quiet().compareTo(QUIET_PERIOD) < 0) return new Move.Wait("more nodes to be discovered");
        for (Entry<Candidate, ProbeStatus> candidate : known.candidates().entrySet())
            if (isAwaitingResponse(candidate.getValue(), known))
                return new Move.Wait("a response from " + candidate.getKey());
        Optional<String> first = preferredFounder(known);
        if (first.isPresent() && known.looking().compareTo(FOUNDER_TIMEOUT) < 0)
            return new Move.Wait(first.get() + " to create the cluster");
        return new Move.CreateCluster();
    }

    /// Returns whether this node must wait for a probed address before creating a cluster. The node always waits
    /// for the result of the first probe. It waits longer for a node from its previous cluster, because that node
    /// may also be starting.
    private static boolean isAwaitingResponse(ProbeStatus probe, JoinKnowledge known) {
        if (probe.since().isEmpty() || probe.pending() && probe.failures() == 0) return true;
        return probe.wasMember() && !probe.answered() && known.looking().compareTo(REJOIN_TIMEOUT) < 0;
    }

    /// Returns the recent membership claims of nodes that are already in a cluster. Claims from this node's
    /// previous cluster come first. The rest are sorted by cluster size, largest first.
    private static List<ReceivedClaim> islands(JoinKnowledge known) {
        return recentClaims(known).stream()
                .filter(received -> received.claim().island().isPresent())
                .sorted(Comparator.comparing((ReceivedClaim received) -> !isRemembered(received, known))
                        .thenComparing(
                                received -> received.claim().island().orElseThrow(),
                                (one, two) -> one.yieldsTo(two) ? 1 : two.yieldsTo(one) ? -1 : 0)
                        .thenComparing(received -> received.claim().address()))
                .toList();
    }

    private static boolean isRemembered(ReceivedClaim received, JoinKnowledge known) {
        return known.self().island().isEmpty()
                && known.previousIsland().equals(received.claim().island().map(Island::id));
    }

    /// Returns the address of the node that should create the cluster. That node has the lowest address among the
    /// nodes without a cluster. Returns empty if the local node has the lowest address.
    private static Optional<String> preferredFounder(JoinKnowledge known) {
        return recentClaims(known).stream()
                .filter(received -> received.claim().island().isEmpty())
                .map(received -> received.claim().address())
                .filter(address -> address.compareTo(known.self().address()) < 0)
                .min(Comparator.naturalOrder());
    }

    private static List<ReceivedClaim> recentClaims(JoinKnowledge known) {
        return known.receivedClaims().values().stream()
                .filter(received -> received.age().compareTo(MAX_CLAIM_AGE) <= 0)
                .filter(received ->
                        received.claim().cluster().equals(known.self().cluster()))
                .filter(received -> !received.claim().node().equals(known.self().node()))
                .toList();
    }

    /// Returns the candidates to probe now. Candidates that were never probed come first, followed by the least
    /// recently probed.
    private static List<Candidate> dueCandidates(JoinKnowledge known) {
        List<Entry<Candidate, ProbeStatus>> due = new ArrayList<>();
        int room = MAX_CONCURRENT_PROBES;
        for (Entry<Candidate, ProbeStatus> candidate : known.candidates().entrySet()) {
            ProbeStatus probe = candidate.getValue();
            if (probe.pending()) room--;
            else if (probe.since().isEmpty() || probe.since().get().compareTo(interval(probe, known)) >= 0)
                due.add(candidate);
        }
        return due.stream()
                .sorted(Entry.<Candidate, ProbeStatus>comparingByValue(Comparator.comparing(
                                (ProbeStatus probe) -> probe.since().orElse(Duration.ofDays(1000)),
                                Comparator.reverseOrder()))
                        .thenComparing(Entry.comparingByKey()))
                .limit(Math.max(0, room))
                .map(Entry::getKey)
                .toList();
    }

    /// Returns the interval between probes of one address. The initial interval is 1 second while this node looks
    /// for a cluster, and 5 seconds after it has joined. If the address does not respond, the interval grows to 1
    /// minute.
    private static Duration interval(ProbeStatus probe, JoinKnowledge known) {
        long base = known.self().island().isPresent() ? 5_000 : 1_000;
        if (probe.wasMember() && known.looking().compareTo(REJOIN_TIMEOUT) < 0) return Duration.ofMillis(base);
        return Duration.ofMillis(Math.min(60_000, base << Math.min(6, Math.max(0, probe.failures() - 3))));
    }
}
