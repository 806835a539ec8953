package org.carrel.feature.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.node.Metadata;
import org.carrel.feature.alerts.NodeOutageDetector.Event;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class NodeOutageDetectorTest {
    private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
    private static final Instant LATER = NOON.plus(NodeOutageDetector.MIN_OUTAGE);

    private final NodeOutageDetector first = new NodeOutageDetector();
    private final NodeOutageDetector second = new NodeOutageDetector();

    @Test
    void reports_an_outage_and_the_recovery_once_each() {
        see(up(1), up(2), up(3));
        OtherNode unreachable = TestMembers.unreachable(3, NOON);
        assertThat(first.check(view(up(2), unreachable), LATER.minusMillis(1))).isEmpty();
        Event expected = new Event.Down(unreachable.name(), NOON, 0);
        assertThat(first.check(view(up(2), unreachable), LATER)).containsExactly(expected);
        assertThat(first.check(view(up(2), unreachable), LATER)).isEmpty();
        assertThat(first.check(view(up(2), up(3)), LATER))
                .containsExactly(new Event.Recovered(unreachable.name(), Duration.between(NOON, LATER)));
    }

    @Test
    void the_next_node_reports_the_loss_of_the_first_without_repeating_earlier_alerts() {
        see(up(1), up(2), up(3));
        OtherNode third = TestMembers.unreachable(3, NOON);
        second.check(view(up(1), third), LATER);
        OtherNode one = TestMembers.unreachable(1, LATER);
        assertThat(second.check(view(one, third), LATER.plus(NodeOutageDetector.MIN_OUTAGE)))
                .containsExactly(new Event.Down(one.name(), LATER, 0));
    }

    @Test
    void ignores_removed_nodes_and_nodes_that_were_unreachable_at_startup() {
        assertThat(first.check(view(TestMembers.unreachable(3, NOON)), LATER)).isEmpty();
        see(up(3));
        first.check(view(TestMembers.unreachable(3, NOON)), LATER);
        assertThat(first.check(view(), LATER)).isEmpty();
        assertThat(first.check(view(up(3)), LATER)).isEmpty();
    }

    private void see(OtherNode... nodes) {
        first.check(
                view(Stream.of(nodes)
                        .filter(it -> !it.name().value().equals("n1"))
                        .toArray(OtherNode[]::new)),
                NOON);
        second.check(
                view(Stream.of(nodes)
                        .filter(it -> !it.name().value().equals("n2"))
                        .toArray(OtherNode[]::new)),
                NOON);
    }

    private static OtherNode up(int number) {
        return TestMembers.node(number, OtherNode.State.UP, 1, Metadata.NONE);
    }

    private static View view(OtherNode... others) {
        return new View(
                1,
                Map.of(),
                Map.of(),
                List.of(),
                Stream.of(others).collect(Collectors.toMap(OtherNode::name, it -> it)));
    }
}
