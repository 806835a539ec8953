package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.HappenedInfo;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeTimelineTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");
    private static final NodeMapper MAPPER =
            new NodeMapper(new NodeMapper.LocalProperties(Optional.empty(), () -> Set.of("agent"), Map.of(), Set::of));

    private Instant now = NOW;
    private final NodeTimeline nodeTimeline = new NodeTimeline(closedBoard(), MAPPER, () -> now);

    @AfterEach
    void close() {
        nodeTimeline.close();
    }

    /// Returns a closed board that publishes no views, because the tests pass views to the timeline directly.
    private static ViewPublisher closedBoard() {
        ViewPublisher board = new ViewPublisher();
        board.close();
        return board;
    }

    private static OtherNode other(String name, OtherNode.State state, Instant since, String version) {
        NodeFacts facts = NodeFacts.empty(new NodeName(name), version, since, new Capacity(Resources.NONE, 4, 1));
        return new OtherNode(
                new NodeId("0000000000000001"),
                new NodeName(name),
                "10.0.0.1:7444",
                state,
                Optional.empty(),
                Optional.of(new OtherNode.Hint(
                        facts,
                        new Candidate("10.0.0.1", 7443),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        0,
                        Map.of(),
                        Set.of("gateway"),
                        "",
                        NOW)));
    }

    private void observe(OtherNode... others) {
        now = now.plus(Duration.ofSeconds(1));
        Map<NodeName, OtherNode> byName = new java.util.HashMap<>();
        for (OtherNode other : others) byName.put(other.name(), other);
        nodeTimeline.update(new View(1, Map.of(), Map.of(), List.of(), byName));
    }

    private List<String> describeEvents() {
        List<String> descriptions = new ArrayList<>();
        for (HappenedInfo it : nodeTimeline.events())
            descriptions.addFirst(it.node() + " " + it.what() + " "
                    + Optional.ofNullable(it.state())
                            .or(() -> Optional.ofNullable(it.version()))
                            .orElse(""));
        return descriptions;
    }

    @Test
    void records_node_events_newest_first() {
        observe(other("n1", OtherNode.State.UP, NOW, "1"));
        observe(other("n1", OtherNode.State.UP, NOW, "1"));
        observe(other("n1", OtherNode.State.UNREACHABLE, NOW, "1"));
        observe(other("n1", OtherNode.State.UP, NOW, "1"));
        observe(other("n1", OtherNode.State.UP, NOW.plusSeconds(60), "2"));
        observe();
        assertThat(describeEvents())
                .containsExactly(
                        "n1 seen up",
                        "n1 became unreachable",
                        "n1 became up",
                        "n1 restarted ",
                        "n1 version 2",
                        "n1 gone ");
        assertThat(nodeTimeline.events().getFirst().time())
                .isAfter(nodeTimeline.events().getLast().time());
    }

    @Test
    void the_number_of_events_is_limited_for_a_flapping_node() {
        for (int i = 0; i < NodeTimeline.MAX_EVENTS; i++) {
            observe(other("n1", OtherNode.State.UP, NOW, "1"));
            observe(other("n1", OtherNode.State.SUSPECT, NOW, "1"));
        }
        assertThat(nodeTimeline.events()).hasSize(NodeTimeline.MAX_EVENTS);
    }
}
