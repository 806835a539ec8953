package org.carrel.feature.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.feature.alerts.NodeAlarm.News;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.support.Members;
import org.junit.jupiter.api.Test;

class NodeAlarmTest {
    private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
    private static final Instant LATER = NOON.plus(NodeAlarm.AFTER);

    private final NodeAlarm first = new NodeAlarm(new NodeName("n1"));
    private final NodeAlarm second = new NodeAlarm(new NodeName("n2"));

    @Test
    void one_node_tells_once_that_a_machine_is_silent_and_once_that_it_is_back() {
        see(up(1), up(2), up(3));
        OtherNode silent = Members.silent(3, NOON);
        assertThat(first.look(view(up(2), silent), LATER.minusMillis(1))).isEmpty();
        News told = new News.Silent(silent.name(), NOON, 0);
        assertThat(first.look(view(up(2), silent), LATER)).containsExactly(told);
        assertThat(first.look(view(up(2), silent), LATER)).isEmpty();
        assertThat(second.look(view(up(1), silent), LATER)).isEmpty();
        assertThat(first.look(view(up(2), up(3)), LATER))
                .containsExactly(new News.Back(silent.name(), Duration.between(NOON, LATER)));
        assertThat(second.look(view(up(1), up(3)), LATER)).isEmpty();
    }

    @Test
    void when_the_first_dies_the_next_tells_of_it_and_of_nothing_that_was_told() {
        see(up(1), up(2), up(3));
        OtherNode third = Members.silent(3, NOON);
        second.look(view(up(1), third), LATER);
        OtherNode one = Members.silent(1, LATER);
        assertThat(second.look(view(one, third), LATER.plus(NodeAlarm.AFTER)))
                .containsExactly(new News.Silent(one.name(), LATER, 0));
    }

    @Test
    void what_was_silent_before_this_node_began_or_is_forgotten_is_no_news() {
        assertThat(first.look(view(Members.silent(3, NOON)), LATER)).isEmpty();
        see(up(3));
        first.look(view(Members.silent(3, NOON)), LATER);
        assertThat(first.look(view(), LATER)).isEmpty();
        assertThat(first.look(view(up(3)), LATER)).isEmpty();
    }

    private void see(OtherNode... nodes) {
        first.look(
                view(Stream.of(nodes)
                        .filter(it -> !it.name().value().equals("n1"))
                        .toArray(OtherNode[]::new)),
                NOON);
        second.look(
                view(Stream.of(nodes)
                        .filter(it -> !it.name().value().equals("n2"))
                        .toArray(OtherNode[]::new)),
                NOON);
    }

    private static OtherNode up(int number) {
        return Members.node(number, OtherNode.State.UP, 1, Metadata.NONE);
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
