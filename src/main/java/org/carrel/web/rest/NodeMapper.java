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
import org.carrel.web.api.NodeInfo;
import org.carrel.base.ProgramVersion;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.jspecify.annotations.Nullable;

/// Folds what is known of nodes into what the REST interface shows.
public final class NodeMapper {
    private final Own own;
    /// Views come many times a second, and most change no other node.
    private volatile Map<NodeName, Folded> folded = Map.of();

    private record Folded(OtherNode node, WarmLoad warm, NodeInfo info) {}

    /// What this node doesn't say through its agent.
    /// @param roles of this node's certificate
    /// @param apps  that can be started here now
    public record Own(Supplier<Set<String>> roles, Map<String, String> labels, Supplier<Set<AppId>> apps) {}

    public NodeMapper(Own own) {
        this.own = own;
    }

    /// this node first
    List<NodeInfo> all(View view) {
        Map<NodeName, WarmLoad> warm = WarmLoad.byNode(view);
        List<NodeInfo> all = new ArrayList<>();
        for (NodeFacts it : view.nodes()) all.add(fold(it, it.draining(), warm.getOrDefault(it.name(), WarmLoad.NONE)));
        Map<NodeName, Folded> next = new HashMap<>();
        for (OtherNode other : view.others().values()) {
            WarmLoad its = warm.getOrDefault(other.name(), WarmLoad.NONE);
            Folded known = folded.get(other.name());
            if (known == null || known.node != other || !known.warm.equals(its))
                known = new Folded(other, its, fold(other, its));
            next.put(other.name(), known);
            all.add(known.info);
        }
        folded = next;
        return all;
    }

    /// @param draining as was just decided; the facts follow
    NodeInfo fold(NodeFacts facts, boolean draining, View view) {
        return fold(facts, draining, WarmLoad.of(facts.name(), view));
    }

    private NodeInfo fold(NodeFacts facts, boolean draining, WarmLoad warm) {
        return info(
                facts,
                warm,
                draining ? "draining" : "up",
                own.roles().get(),
                own.labels(),
                own.apps().get(),
                null);
    }

    /// As it last said; with nothing but its name while it has said nothing yet.
    NodeInfo fold(OtherNode node, View view) {
        return fold(node, WarmLoad.of(node.name(), view));
    }

    private static NodeInfo fold(OtherNode node, WarmLoad warm) {
        Optional<OtherNode.Hint> hint = node.hint();
        return info(
                hint.map(OtherNode.Hint::facts).orElseGet(() -> nothing(node.name())),
                warm,
                node.state().word(),
                hint.map(OtherNode.Hint::roles).orElse(Set.of()),
                hint.map(OtherNode.Hint::labels).orElse(Map.of()),
                hint.map(OtherNode.Hint::apps).orElse(Set.of()),
                node);
    }

    /// One that nothing is known of but its name.
    NodeInfo unknown(String name) {
        return info(nothing(new NodeName(name)), WarmLoad.NONE, "unreachable", Set.of(), Map.of(), Set.of(), null);
    }

    private static NodeInfo info(
            NodeFacts facts,
            WarmLoad warm,
            String state,
            Set<String> roles,
            Map<String, String> labels,
            Set<AppId> apps,
            @Nullable OtherNode other) {
        Optional<OtherNode> seen = Optional.ofNullable(other);
        Optional<OtherNode.Phi> phi = seen.flatMap(OtherNode::phi);
        boolean hasGpus = facts.capacity().total().gpus() > 0;
        ProgramVersion version = ProgramVersion.parse(facts.version());
        return new NodeInfo(
                facts.name().value(),
                version.number(),
                state,
                facts.since(),
                facts.sessions(),
                facts.capacity().sessions(),
                facts.starting(),
                facts.queued(),
                facts.committed().memoryBytes(),
                facts.capacity().total().memoryBytes(),
                facts.committed().cpuMillis(),
                facts.capacity().total().cpuMillis(),
                facts.cpuPercent(),
                facts.memoryUsedBytes(),
                facts.memoryTotalBytes(),
                facts.load1(),
                facts.isolation(),
                roles.stream().sorted().toList(),
                labels,
                apps.stream().map(AppId::value).sorted().toList(),
                remembered(facts),
                orNull(seen.map(OtherNode::address)),
                orNull(phi.map(it -> Math.round(it.value() * 100) / 100.0)),
                orNull(phi.map(OtherNode.Phi::threshold)),
                orNull(phi.map(it -> it.silence().toMillis())),
                orNull(seen.flatMap(OtherNode::hint).map(OtherNode.Hint::heard)),
                hasGpus ? (Integer) facts.committed().gpus() : null,
                hasGpus ? (Integer) facts.capacity().total().gpus() : null,
                warm.sessions(),
                warm.held().memoryBytes(),
                warm.held().cpuMillis(),
                version.commit());
    }

    private static NodeFacts nothing(NodeName name) {
        return new NodeFacts(
                name,
                "",
                Instant.EPOCH,
                new Capacity(Resources.NONE, 0, 1),
                Resources.NONE,
                0,
                0,
                0,
                false,
                0,
                0,
                0,
                0,
                "",
                Metadata.NONE,
                List.of());
    }

    private static <T> @Nullable T orNull(Optional<T> value) {
        return value.orElse(null);
    }

    /// Earlier versions keep quota increases in the metadata, and other users must not see them.
    private static Map<String, String> remembered(NodeFacts facts) {
        Map<String, String> shown = new TreeMap<>(facts.metadata().entries());
        shown.keySet().removeIf(key -> key.startsWith("grant."));
        return shown;
    }
}
