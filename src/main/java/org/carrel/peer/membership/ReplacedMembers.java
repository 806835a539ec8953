package org.carrel.peer.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.JoinKnowledge.ReceivedClaim;
import org.carrel.peer.membership.GossipActor.NodeEntries;
import org.carrel.peer.membership.PekkoCluster.MemberInfo;
import org.jspecify.annotations.Nullable;

/// Keeps a restarted node listed until it has rejoined or an administrator removes it. Pekko removes the node's old
/// run before it admits the new run, so a node that failed in between would vanish from the cluster.
///
/// Pekko does not report why it removed a member. A recent probe from another run of the node shows that the reason
/// was a restart. The node counts as joining while its probes continue, and as unreachable afterwards.
///
/// This class is thread-safe.
final class ReplacedMembers {
    /// The gossip entry that lists the unreachable replaced members, for nodes that did not see the restart.
    private static final String REPLACED = "replaced";
    /// The gossip entry that lists the runs that no node may keep any longer.
    private static final String FORGOTTEN = "forgotten";
    /// Keeps both entries within the space that `NodeGossip` leaves in a frame.
    private static final int MAX_LINES = 64;
    /// A joining node probes its peers every second.
    private static final Duration MAX_CLAIM_AGE = Duration.ofSeconds(10);

    private final Supplier<Map<String, ReceivedClaim>> claimsByAddress;
    private final SequencedSet<String> forgottenRuns = new LinkedHashSet<>();
    private List<MemberInfo> lastMembers = List.of();
    private List<MemberInfo> replaced = List.of();

    ReplacedMembers(Supplier<Map<String, ReceivedClaim>> claimsByAddress) {
        this.claimsByAddress = claimsByAddress;
    }

    /// Returns the nodes to list in addition to Pekko's members.
    synchronized List<MemberInfo> update(List<MemberInfo> members, Map<NodeId, NodeEntries> gossip) {
        List<MemberInfo> candidates = new ArrayList<>(replaced);
        if (!members.equals(lastMembers))
            for (MemberInfo old : lastMembers)
                if (!old.leaving() && !isListed(old, members) && isRejoining(old)) candidates.add(old);
        lastMembers = members;
        for (MemberInfo member : members)
            if (member.reachable())
                lines(gossip.get(member.id()), REPLACED)
                        .forEach(line -> parse(line).ifPresent(candidates::add));

        Map<NodeId, MemberInfo> kept = new HashMap<>();
        for (MemberInfo old : candidates) {
            if (hasReturned(old, members) || isForgotten(old, gossip)) forgetRun(old.self());
            else if (!isListed(old, members))
                kept.computeIfAbsent(
                        old.id(), id -> entry(id, old.name(), old.address(), old.self(), isRejoining(old)));
        }
        replaced = List.copyOf(kept.values());
        return replaced;
    }

    /// Records that the node at an address was removed on purpose.
    synchronized void forget(String address) {
        Stream.concat(lastMembers.stream(), replaced.stream())
                .filter(member -> member.address().equals(address))
                .forEach(member -> forgetRun(member.self()));
    }

    /// Returns the entries to publish with this node's status. COMPAT(0.10.0): Versions before 0.17.0 ignore them.
    synchronized Map<String, String> gossipEntries() {
        String unreachable = replaced.stream()
                .filter(old -> !old.reachable())
                .limit(MAX_LINES)
                .map(old -> String.join(" ", old.id().value(), old.name().value(), old.address(), old.self()))
                .collect(Collectors.joining("\n"));
        return Map.of(REPLACED, unreachable, FORGOTTEN, String.join("\n", forgottenRuns));
    }

    private static boolean isListed(MemberInfo old, List<MemberInfo> members) {
        return members.stream().anyMatch(it -> isSameNode(old, it));
    }

    /// After a partition, this node's list may still contain the old run or an earlier one. That is not a return.
    private static boolean hasReturned(MemberInfo old, List<MemberInfo> members) {
        return members.stream()
                .anyMatch(it ->
                        isSameNode(old, it) && it.reachable() && !it.self().equals(old.self()));
    }

    /// A reinstalled node has a new ID. As in Pekko, that node replaces the member that had its address.
    private static boolean isSameNode(MemberInfo old, MemberInfo member) {
        return member.id().equals(old.id()) || member.address().equals(old.address());
    }

    private boolean isRejoining(MemberInfo old) {
        ReceivedClaim received = claimsByAddress.get().get(old.address());
        return received != null
                && received.age().compareTo(MAX_CLAIM_AGE) <= 0
                && received.claim().node().equals(old.id())
                && !received.claim().self().equals(old.self());
    }

    private boolean isForgotten(MemberInfo old, Map<NodeId, NodeEntries> gossip) {
        return forgottenRuns.contains(old.self())
                || gossip.values().stream().flatMap(it -> lines(it, FORGOTTEN)).anyMatch(old.self()::equals);
    }

    private void forgetRun(String run) {
        forgottenRuns.add(run);
        if (forgottenRuns.size() > MAX_LINES) forgottenRuns.removeFirst();
    }

    private static Stream<String> lines(@Nullable NodeEntries gossip, String key) {
        return gossip == null
                ? Stream.empty()
                : gossip.entries().getOrDefault(key, "").lines().limit(MAX_LINES);
    }

    private static Optional<MemberInfo> parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length < 4) return Optional.empty();
        try {
            return Optional.of(entry(new NodeId(fields[0]), new NodeName(fields[1]), fields[2], fields[3], false));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    private static MemberInfo entry(NodeId id, NodeName name, String address, String run, boolean reachable) {
        return new MemberInfo(id, name, address, run, Integer.MAX_VALUE, true, false, reachable);
    }
}
