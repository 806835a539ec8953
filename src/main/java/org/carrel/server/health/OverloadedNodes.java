package org.carrel.server.health;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Reports nodes whose CPU or memory has been exhausted for at least `MIN_DURATION`. A shorter peak is normal, for
/// example when all students in a course start their sessions.
public final class OverloadedNodes implements AlertSource {
    static final AlertType CPU = AlertType.warning(
                    "overload.cpu",
                    "node {node} has been using almost all of its CPU for {minutes}"
                            + " minutes, so sessions may be slow or fail to start",
                    "check which sessions or other programs use the most. Stop them, drain the node, or add a node")
            .per("node")
            .clusterWide();
    static final AlertType MEMORY = AlertType.warning(
                    "overload.memory",
                    "node {node} has been using almost all of its memory for {minutes}"
                            + " minutes, so sessions may be slow or fail to start",
                    "check which sessions or other programs use the most. Stop them, drain the node, or add a node")
            .per("node")
            .clusterWide();

    static final Duration MIN_DURATION = Duration.ofMinutes(2);
    private static final int START_PERCENT = 95;
    /// An overload ends when CPU or memory usage falls below this percentage. The value is lower than
    /// `START_PERCENT`, so that a small dip does not end the overload.
    private static final int END_PERCENT = 85;

    private final InstantSource clock;

    private volatile Map<Resource, Instant> exhaustedSince = Map.of();

    record Resource(NodeName node, AlertType overload) {}

    public OverloadedNodes(InstantSource clock) {
        this.clock = clock;
    }

    public void update(View view) {
        Stream<NodeFacts> others = view.others().values().stream()
                .filter(node -> node.state() != OtherNode.State.UNREACHABLE)
                .flatMap(node -> node.hint().stream())
                .map(OtherNode.Hint::facts);
        Map<Resource, Double> used = new LinkedHashMap<>();
        Stream.concat(view.nodes().stream(), others).forEach(node -> {
            MachineReading machine = node.machine();
            used.put(new Resource(node.name(), CPU), machine.cpuPercent());
            used.put(
                    new Resource(node.name(), MEMORY),
                    100.0 * machine.memoryUsedBytes() / Math.max(1, machine.memoryTotalBytes()));
        });
        update(used);
    }

    void update(Map<Resource, Double> percentUsed) {
        Map<Resource, Instant> next = new LinkedHashMap<>();
        percentUsed.forEach((resource, percent) -> {
            if (percent >= (exhaustedSince.containsKey(resource) ? END_PERCENT : START_PERCENT))
                next.put(resource, exhaustedSince.getOrDefault(resource, clock.instant()));
        });
        exhaustedSince = next;
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> problems = new ArrayList<>();
        exhaustedSince.forEach((resource, since) -> {
            Duration length = Duration.between(since, clock.instant());
            if (length.compareTo(MIN_DURATION) >= 0 && problems.size() < MAX_ALERTS)
                problems.add(resource.overload().with("node", resource.node(), "minutes", length.toMinutes()));
        });
        return problems;
    }
}
