package org.carrel.cluster.trust;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.machine.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The nodes that have been revoked. Every revocation and re-admission is signed with the cluster key. Only a node with
/// that key can create one, but any node can forward it. A change takes effect immediately, even on a full disk.
///
/// The list is empty until [#attachTo] is called. Call that method before this node accepts peer connections.
public final class RevokedNodeList {
    /// The maximum number of listed nodes, including those that were admitted again.
    private static final int MAX_NODES = 1_000;

    private static final Logger log = LoggerFactory.getLogger(RevokedNodeList.class);
    private static final int MAX_NAME_LENGTH = 63;

    /// A signed revocation or re-admission.
    /// @param name the node's name at that time, for display
    /// @param at the time in milliseconds since the epoch; only earlier versions order decisions by it.
    ///     COMPAT(c597d6f5)
    /// @param out true for a revocation, false for a re-admission
    /// @param signature the signature, in Base64
    public record RevocationDecision(NodeId node, String name, long at, boolean out, String signature) {
        public RevocationDecision {
            if (!name.matches("[a-z0-9-]{1," + MAX_NAME_LENGTH + "}"))
                throw new IllegalArgumentException("invalid node name");
            if (!signature.matches("[A-Za-z0-9+/=]{1,200}")) throw new IllegalArgumentException("invalid signature");
        }

        public Instant since() {
            return Instant.ofEpochMilli(at);
        }
    }

    private final ClusterKey key;
    private final InstantSource time;
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private final Map<NodeId, RevocationDecision> decisions = new ConcurrentHashMap<>();
    private volatile Optional<ReplicatedMap<NodeRevocations>> records = Optional.empty();
    private volatile long version;

    RevokedNodeList(ClusterKey key, InstantSource time) {
        this.key = key;
        this.time = time;
    }

    /// Loads the list from the store, and follows its changes.
    /// @throws IOException if the file is damaged; the message says what to do
    public ReplicatedMap<NodeRevocations> attachTo(ReplicatedStore store) throws IOException {
        return attachTo(store, MAX_NODES);
    }

    ReplicatedMap<NodeRevocations> attachTo(ReplicatedStore store, int maxNodes) throws IOException {
        ReplicatedMap<NodeRevocations> map =
                store.map(RecordType.of("revoked-nodes", NodeRevocations.class, NodeRevocations::merged, maxNodes)
                        .writtenBy(NodeGroup.ALL_NODES)
                        .readBy(NodeGroup.ALL_NODES)
                        .validIf(this::isSigned)
                        .failingOnDamage());
        int stored = map.all().size();
        map.forget((node, record) -> !isSigned(node, record));
        if (map.all().size() < stored) {
            log.warn(
                    "ignored node revocations that were not signed with this cluster's key count={}",
                    stored - map.all().size());
            map.compact();
        }
        map.subscribe((_, record) -> record.current().ifPresent(this::apply));
        records = Optional.of(map);
        return map;
    }

    private void apply(RevocationDecision decision) {
        boolean wasRevoked = isRevoked(decision.node());
        decisions.put(decision.node(), decision);
        if (wasRevoked == decision.out()) return;
        version++;
        log.warn(
                decision.out() ? "node revoked node_id={} node={}" : "node revocation lifted node_id={} node={}",
                decision.node(),
                decision.name());
        watchers.forEach(Runnable::run);
    }

    public boolean isRevoked(NodeId node) {
        return decisionFor(node).filter(RevocationDecision::out).isPresent();
    }

    /// Returns the revocation or re-admission that currently applies to the node.
    public Optional<RevocationDecision> decisionFor(NodeId node) {
        return Optional.ofNullable(decisions.get(node));
    }

    /// Returns a counter that increases with every revocation and re-admission.
    long version() {
        return version;
    }

    /// Returns the current revocation or re-admission of each node that has ever been revoked.
    public Collection<RevocationDecision> decisions() {
        return List.copyOf(decisions.values());
    }

    /// Whether this node has the cluster's private key.
    public boolean canRevoke() {
        return key.canSign();
    }

    /// Revokes a node, or admits it again.
    /// @throws IllegalStateException if this node lacks the private key, or the list is full
    public RevocationDecision setRevoked(NodeId node, String name, boolean revoked) throws IOException {
        ReplicatedMap<NodeRevocations> map = records.orElseThrow();
        NodeRevocations known = map.get(node.value()).orElse(NodeRevocations.NONE);
        RevocationDecision decision = signed(node, name, Math.max(time.millis(), known.latestTime() + 1), revoked);
        String id = UUID.randomUUID().toString();
        List<String> lifts = revoked ? List.of() : known.inForce();
        NodeRevocations.Entry entry =
                new NodeRevocations.Entry(decision, lifts, Optional.of(key.sign(textOf(id, decision, lifts))));
        try {
            map.enforce(node.value(), _ -> new NodeRevocations(Map.of(id, entry)));
        } catch (WriteRefused full) {
            throw new IllegalStateException(
                    "the list of revoked nodes can have at most " + MAX_NODES + " entries", full);
        }
        return decision;
    }

    RevocationDecision signed(NodeId node, String name, long at, boolean out) throws IOException {
        return new RevocationDecision(node, name, at, out, key.sign(textOf(node, name, at, out)));
    }

    private boolean isSigned(String node, NodeRevocations record) {
        return !record.entries().isEmpty()
                && record.entries().entrySet().stream()
                        .allMatch(each -> each.getValue().word().node().value().equals(node)
                                && isSigned(each.getKey(), each.getValue()));
    }

    private boolean isSigned(String id, NodeRevocations.Entry entry) {
        RevocationDecision decision = entry.word();
        return key.verifies(
                        textOf(decision.node(), decision.name(), decision.at(), decision.out()), decision.signature())
                && entry.signature()
                        .map(signature -> key.verifies(textOf(id, decision, entry.lifts()), signature))
                        .orElseGet(() -> entry.lifts().isEmpty() && id.equals(NodeRevocations.idOfUnordered(decision)));
    }

    /// Returns the text to sign. The prefix ensures that the signature cannot be mistaken for a certificate's
    /// signature.
    private static String textOf(NodeId node, String name, long at, boolean out) {
        return "carrel shut-out 1 " + node + " " + at + " " + (out ? "out " : "in ") + name;
    }

    private static String textOf(String id, RevocationDecision decision, List<String> lifts) {
        return "carrel shut-out 2 " + decision.signature() + " " + id
                + lifts.stream().map(lifted -> " " + lifted).collect(Collectors.joining());
    }

    /// @param watcher runs after each revocation and re-admission, and must not block
    /// @return removes the watcher
    public Runnable watch(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }
}
