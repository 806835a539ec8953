package org.carrel.web.rest;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.carrel.api.NodeInfo;
import org.carrel.base.ProgramVersion;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Overcommit;
import org.jspecify.annotations.Nullable;

/// Converts the state of nodes into its REST representation.
public final class NodeMapper {
    private final LocalProperties local;
    private final ActiveRevisions revisions;
    /// The last `NodeInfo` of each remote node. Cluster snapshots arrive many times per second, but a remote node
    /// rarely changes between them.
    private volatile Map<NodeName, CachedInfo> cache = Map.of();

    private volatile ReportedPhi lastReported = ReportedPhi.NONE;

    private record CachedInfo(OtherNode node, WarmLoad warm, NodeInfo info) {}

    /// The properties of this node that its agent does not report.
    /// @param id empty if the node is not part of a cluster
    /// @param roles the roles in this node's certificate
    /// @param apps the apps that can currently be started on this node
    public record LocalProperties(
            Optional<NodeId> id, Supplier<Set<String>> roles, Map<String, String> labels, Supplier<Set<AppId>> apps) {}

    public NodeMapper(LocalProperties local) {
        this(local, ActiveRevisions.NONE);
    }

    public NodeMapper(LocalProperties local, ActiveRevisions revisions) {
        this.revisions = revisions;
        this.local = local;
    }

    /// Returns all nodes, starting with the local node.
    List<NodeInfo> all(View view) {
        Map<NodeName, WarmLoad> warm = WarmLoad.byNode(view);
        ReportedPhi reported = reportedIn(view);
        List<NodeInfo> all = new ArrayList<>();
        for (NodeFacts it : view.nodes())
            all.add(toInfo(it, it.draining(), warm.getOrDefault(it.name(), WarmLoad.NONE), reported));
        Map<NodeName, CachedInfo> next = new HashMap<>();
        for (OtherNode other : view.others().values()) {
            WarmLoad nodeWarmLoad = warm.getOrDefault(other.name(), WarmLoad.NONE);
            CachedInfo known = cache.get(other.name());
            if (known == null
                    || known.node != other
                    || !known.warm.equals(nodeWarmLoad)
                    || !Optional.ofNullable(known.info.reportedPhi()).equals(reportedPhiOf(other, reported))
                    || !Optional.ofNullable(known.info.revision()).equals(revisions.numberOf(Optional.of(other.id()))))
                known = new CachedInfo(other, nodeWarmLoad, toInfo(other, nodeWarmLoad, reported));
            next.put(other.name(), known);
            all.add(known.info);
        }
        cache = next;
        return all;
    }

    private ReportedPhi reportedIn(View view) {
        ReportedPhi reported = lastReported.updatedTo(view);
        lastReported = reported;
        return reported;
    }

    /// This node's own measurement is more recent than any report.
    private static Optional<Double> reportedPhiOf(OtherNode node, ReportedPhi reported) {
        return node.phi().isPresent() ? Optional.empty() : reported.of(node.id());
    }

    /// @param draining the drain state that was just set, which `facts` may not reflect yet
    NodeInfo toInfo(NodeFacts facts, boolean draining, View view) {
        return toInfo(facts, draining, WarmLoad.of(facts.name(), view), reportedIn(view));
    }

    private NodeInfo toInfo(NodeFacts facts, boolean draining, WarmLoad warm, ReportedPhi reported) {
        return info(
                facts,
                warm,
                draining ? "draining" : "up",
                local.roles().get(),
                local.labels(),
                local.apps().get(),
                null,
                revisions.numberOf(Optional.empty()),
                local.id().flatMap(reported::of));
    }

    /// Describes another node from its latest report. If the node has not reported yet, only its name is known.
    NodeInfo toInfo(OtherNode node, View view) {
        return toInfo(node, WarmLoad.of(node.name(), view), reportedIn(view));
    }

    private NodeInfo toInfo(OtherNode node, WarmLoad warm, ReportedPhi reported) {
        Optional<OtherNode.Hint> hint = node.hint();
        return info(
                hint.map(OtherNode.Hint::facts).orElseGet(() -> emptyFacts(node.name())),
                warm,
                node.state().word(),
                hint.map(OtherNode.Hint::roles).orElse(Set.of()),
                hint.map(OtherNode.Hint::labels).orElse(Map.of()),
                hint.map(OtherNode.Hint::apps).orElse(Set.of()),
                node,
                revisions.numberOf(Optional.of(node.id())),
                reportedPhiOf(node, reported));
    }

    /// Describes a node of which only the name is known.
    NodeInfo unknown(String name) {
        return info(
                emptyFacts(new NodeName(name)),
                WarmLoad.NONE,
                "unreachable",
                Set.of(),
                Map.of(),
                Set.of(),
                null,
                Optional.empty(),
                Optional.empty());
    }

    private static NodeInfo info(
            NodeFacts facts,
            WarmLoad warm,
            String state,
            Set<String> roles,
            Map<String, String> labels,
            Set<AppId> apps,
            @Nullable OtherNode other,
            Optional<Integer> revision,
            Optional<Double> reportedPhi) {
        Optional<OtherNode> seen = Optional.ofNullable(other);
        Optional<OtherNode.Phi> phi = seen.flatMap(OtherNode::phi);
        boolean hasGpus = facts.capacity().total().gpus() > 0;
        ProgramVersion version = ProgramVersion.parse(facts.version());
        Resources warmCharges = facts.overcommit()
                .map(Overcommit::warm)
                .orElseGet(() -> facts.capacity().counted(warm.held()));
        return new NodeInfo(
                facts.name().value(),
                version.number(),
                state,
                facts.since(),
                facts.sessions().inUse(),
                facts.capacity().sessions(),
                facts.sessions().starting(),
                facts.sessions().queued(),
                facts.committed().memoryBytes(),
                facts.capacity().total().memoryBytes(),
                facts.committed().cpuMillis(),
                facts.capacity().total().cpuMillis(),
                facts.machine().cpuPercent(),
                facts.machine().memoryUsedBytes(),
                facts.machine().memoryTotalBytes(),
                facts.machine().load1(),
                facts.isolation(),
                roles.stream().sorted().toList(),
                labels,
                apps.stream().map(AppId::value).sorted().toList(),
                visibleMetadata(facts),
                seen.map(OtherNode::address).orElse(null),
                phi.map(it -> Math.round(it.value() * 100) / 100.0).orElse(null),
                phi.map(OtherNode.Phi::threshold).orElse(null),
                phi.map(it -> it.silence().toMillis()).orElse(null),
                seen.flatMap(OtherNode::hint).map(OtherNode.Hint::receivedAt).orElse(null),
                hasGpus ? (Integer) facts.committed().gpus() : null,
                hasGpus ? (Integer) facts.capacity().total().gpus() : null,
                warm.sessions(),
                warmCharges.memoryBytes(),
                warmCharges.cpuMillis(),
                version.commit(),
                facts.capacity().engine().orElse(null),
                revision.orElse(null),
                facts.sessions().asleep(),
                facts.overcommit().map(it -> it.reclaimable().memoryBytes()).orElse(null),
                reportedPhi.orElse(null));
    }

    private static NodeFacts emptyFacts(NodeName name) {
        return NodeFacts.empty(name, "", Instant.EPOCH, new Capacity(Resources.NONE, 0, 1));
    }

    /// Returns the node's metadata without the `grant.` entries. COMPAT(c597d6f5): Earlier Carrel versions store a
    /// user's quota increases in those entries, which other users must not see.
    private static Map<String, String> visibleMetadata(NodeFacts facts) {
        Map<String, String> shown = new TreeMap<>(facts.metadata().entries());
        shown.keySet().removeIf(key -> key.startsWith("grant."));
        return shown;
    }
}
