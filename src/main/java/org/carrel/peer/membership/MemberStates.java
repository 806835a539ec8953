package org.carrel.peer.membership;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.Hint;
import org.carrel.cluster.view.OtherNode.Phi;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.peer.membership.PekkoCluster.MemberInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Derives the state of the other nodes from Pekko's member list, the failure detectors and the received gossip. Each
/// state change is logged once. This class is not thread-safe.
final class MemberStates {
    private static final Logger log = LoggerFactory.getLogger(MemberStates.class);

    private record ParsedGossip(NodeGossip parser, GossipActor.NodeEntries gossip, Optional<Hint> hint) {}

    private final NodeId self;
    private final NodeName ownName;
    private final PhiFailureDetectors detectors;
    private final InstantSource time;
    private final Map<NodeId, ParsedGossip> parsed = new HashMap<>();
    private Map<NodeName, OtherNode> last = Map.of();

    MemberStates(NodeId self, NodeName ownName, PhiFailureDetectors detectors, InstantSource time) {
        this.self = self;
        this.ownName = ownName;
        this.detectors = detectors;
        this.time = time;
    }

    /// Computes and returns the current state of every other node.
    /// @param members Pekko's member list, including this node
    /// @param replaced the nodes that Pekko no longer lists or monitors; see `ReplacedMembers`
    Map<NodeName, OtherNode> update(
            List<MemberInfo> members, List<MemberInfo> replaced, Map<NodeId, GossipActor.NodeEntries> gossip) {
        Map<NodeName, OtherNode> all = new HashMap<>();
        Set<String> addresses = new HashSet<>();
        for (MemberInfo member : members) {
            addresses.add(member.address());
            if (member.id().equals(self)) continue;
            OtherNode node = node(member, uniqueName(member, all), gossip);
            OtherNode duplicate = all.get(node.name());
            // If a restarted node is listed twice, prefer the live instance.
            if (duplicate == null || !duplicate.state().acceptsSessions()) all.put(node.name(), node);
        }
        detectors.retainOnly(addresses);
        for (MemberInfo member : replaced) {
            NodeName name = uniqueName(member, all);
            all.put(name, node(member, name, gossip));
        }
        logChanges(all);
        last = Map.copyOf(all);
        return last;
    }

    /// Returns the member's name. If another node already has that name, the start of the member's ID is appended.
    private NodeName uniqueName(MemberInfo member, Map<NodeName, OtherNode> all) {
        OtherNode other = all.get(member.name());
        boolean taken =
                member.name().equals(ownName) || other != null && !other.id().equals(member.id());
        if (!taken) return member.name();
        String name = member.name().value();
        return new NodeName(name.substring(0, Math.min(58, name.length())) + "-"
                + member.id().value().substring(0, 4));
    }

    private OtherNode node(MemberInfo member, NodeName name, Map<NodeId, GossipActor.NodeEntries> gossip) {
        Optional<PhiFailureDetectors.Snapshot> row = detectors.snapshot(member.address());
        Optional<Hint> hint = hint(member.id(), name, gossip);
        State state = state(member, row, hint);
        return new OtherNode(
                member.id(),
                name,
                member.address(),
                state,
                row.map(it -> new Phi(it.phi(), it.threshold(), it.sinceHeartbeat())),
                state == State.UNREACHABLE ? hint.map(it -> keepLastContactTime(it, member.id(), name)) : hint);
    }

    /// Keeps an unreachable node's last-contact time from advancing. Other cluster members may still reach that
    /// node and relay its gossip. Relayed gossip does not count as contact.
    private Hint keepLastContactTime(Hint relayed, NodeId id, NodeName name) {
        return Optional.ofNullable(last.get(name))
                .filter(before -> before.id().equals(id))
                .flatMap(OtherNode::unreachableSince)
                .map(relayed::withReceivedAt)
                .orElse(relayed);
    }

    /// Returns the state of another node. Both the local failure detector and the cluster can report that the node
    /// is not responding. One report makes the node `SUSPECT`, and both reports make it `UNREACHABLE`.
    private static State state(MemberInfo member, Optional<PhiFailureDetectors.Snapshot> row, Optional<Hint> hint) {
        boolean unreachableLocally = row.isPresent() && !row.get().available();
        boolean unreachableInCluster = !member.reachable();
        if (unreachableInCluster && (unreachableLocally || row.isEmpty())) return State.UNREACHABLE;
        if (unreachableInCluster || unreachableLocally) return State.SUSPECT;
        if (member.leaving()) return State.LEAVING;
        if (member.joining()) return State.JOINING;
        return hint.filter(it -> it.facts().draining()).isPresent() ? State.DRAINING : State.UP;
    }

    private Optional<Hint> hint(NodeId id, NodeName name, Map<NodeId, GossipActor.NodeEntries> gossip) {
        GossipActor.NodeEntries newest = gossip.get(id);
        if (newest == null) return Optional.empty();
        ParsedGossip before = parsed.get(id);
        if (before != null && before.gossip() == newest) return before.hint();
        NodeGossip parser = before == null ? new NodeGossip() : before.parser();
        Instant receivedAt = time.instant().minusNanos(Math.max(0, System.nanoTime() - newest.atNanos()));
        Optional<Hint> hint = parser.read(newest.entries(), name, receivedAt);
        if (hint.isEmpty() && (before == null || before.hint().isPresent()))
            log.warn("a node sent invalid status information node={} id={}", name, id);
        parsed.put(id, new ParsedGossip(parser, newest, hint));
        return hint;
    }

    private void logChanges(Map<NodeName, OtherNode> current) {
        for (Map.Entry<NodeName, OtherNode> entry : current.entrySet()) {
            OtherNode node = entry.getValue();
            OtherNode before = last.get(entry.getKey());
            if (before == null)
                log.info(
                        "node discovered node={} id={} address={} state={}",
                        node.name(),
                        node.id(),
                        node.address(),
                        node.state().word());
            else if (before.state() != node.state())
                log.info(
                        "node state changed node={} state={} before={} phi={} silence_ms={}",
                        node.name(),
                        node.state().word(),
                        before.state().word(),
                        node.phi()
                                .map(it -> String.format(java.util.Locale.ROOT, "%.1f", it.value()))
                                .orElse("-"),
                        node.phi().map(it -> it.silence().toMillis()).orElse(-1L));
        }
        for (NodeName name : last.keySet())
            if (!current.containsKey(name)) log.info("node left the cluster node={}", name);
    }
}
