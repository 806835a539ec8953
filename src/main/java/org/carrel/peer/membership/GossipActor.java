package org.carrel.peer.membership;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityEvent;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.carrel.domain.machine.NodeId;

/// The actor that publishes this node's gossip entries and records the entries of the other nodes. Each node is the
/// only writer of one replicated map, which is stored under the node's key. Only changed entries are transmitted.
final class GossipActor extends AbstractActor {
    sealed interface Command {
        /// @param isUrgent whether to send the entries to all nodes at once
        record Publish(Map<String, String> entries, long floor, boolean isUrgent) implements Command {}

        record SubscribeTo(NodeId node) implements Command {}
    }

    /// The gossip received from one node.
    /// @param entries the latest value of each entry
    /// @param atNanos the `System.nanoTime` at which an entry last changed
    record NodeEntries(Map<String, String> entries, long atNanos) {}

    /// Nodes that miss an urgent write still receive the entries through gossip.
    private static final Duration URGENT_WRITE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration STATE_UPDATE_DELAY = Duration.ofMillis(100);
    private static final String KEY_PREFIX = "node-";

    private final NodeId localNode;
    private final Map<NodeId, NodeEntries> entriesByNode;
    private final Runnable onMembersChanged;
    private final DistributedData data = DistributedData.get(getContext().getSystem());
    private final ActorRef replicator = data.replicator();

    /// @param entriesByNode the map in which the actor stores the entries received from each node
    /// @param onMembersChanged called when a member has joined, left, become unreachable or become reachable again
    GossipActor(NodeId localNode, Map<NodeId, NodeEntries> entriesByNode, Runnable onMembersChanged) {
        this.localNode = localNode;
        this.entriesByNode = entriesByNode;
        this.onMembersChanged = onMembersChanged;
    }

    @Override
    public void preStart() {
        Cluster.get(getContext().getSystem())
                .subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), MemberEvent.class, ReachabilityEvent.class);
    }

    /// Ends the membership run if this actor fails, so that a new run starts with new subscriptions.
    @Override
    public void preRestart(Throwable reason, Optional<Object> message) {
        getContext().getSystem().terminate();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().matchAny(this::handle).build();
    }

    private void handle(Object message) {
        switch (message) {
            case Command.Publish publish -> publish(publish);
            case Command.SubscribeTo(var node) ->
                replicator.tell(new Replicator.Subscribe<>(key(node), getSelf()), getSelf());
            case Replicator.Changed<?> changed -> store(changed);
            case ClusterDomainEvent _ -> reportChange();
            default -> {} // The replicator's acknowledgments require no action.
        }
    }

    /// Reports the change twice, because the actor that updates `Cluster.state()` may receive the event after this one.
    private void reportChange() {
        onMembersChanged.run();
        getContext()
                .getSystem()
                .scheduler()
                .scheduleOnce(STATE_UPDATE_DELAY, onMembersChanged, getContext().getDispatcher());
    }

    private void store(Replicator.Changed<?> changed) {
        NodeId node = new NodeId(changed.key().id().substring(KEY_PREFIX.length()));
        entriesByNode.put(
                node, new NodeEntries(Map.copyOf(changed.get(key(node)).getEntries()), System.nanoTime()));
    }

    private void publish(Command.Publish publish) {
        Function<LWWMap<String, String>, LWWMap<String, String>> change =
                map -> withEntries(map, data.selfUniqueAddress(), publish);
        Replicator.WriteConsistency consistency =
                publish.isUrgent() ? new Replicator.WriteAll(URGENT_WRITE_TIMEOUT) : Replicator.writeLocal();
        replicator.tell(new Replicator.Update<>(key(localNode), LWWMap.create(), consistency, change), getSelf());
    }

    private static LWWMap<String, String> withEntries(
            LWWMap<String, String> before, SelfUniqueAddress own, Command.Publish publish) {
        Map<String, String> existing = before.getEntries();
        LWWMap<String, String> after = before;
        for (Map.Entry<String, String> entry : publish.entries().entrySet())
            if (!entry.getValue().equals(existing.get(entry.getKey())))
                after = after.put(
                        own, entry.getKey(), entry.getValue(), (current, _) -> Math.max(current + 1, publish.floor()));
        return after;
    }

    private static Key<LWWMap<String, String>> key(NodeId node) {
        return LWWMapKey.create(KEY_PREFIX + node);
    }
}
