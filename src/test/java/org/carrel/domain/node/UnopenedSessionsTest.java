package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a node that is full with two editors that a course started. One of them has been opened.
class UnopenedSessionsTest {
    private final NodeStateFixture node = new NodeStateFixture(2, 10, 2);
    private final SessionId unopened = readyEarly(1001);
    private final SessionId opened = readyEarly(1002);

    @BeforeEach
    void open() {
        node.on(new NodeEvent.Opened(opened));
    }

    @Test
    void only_a_user_takes_the_room_of_an_unopened_session() {
        assertThat(startEarly(1003)).isInstanceOf(NodeAnswer.Full.class);
        node.granted("ada", "desk");
        assertOnlyUnopenedStops();
    }

    @Test
    void an_unopened_session_ends_with_the_class() {
        node.advance(Duration.ofMinutes(59));
        assertThat(node.stateName(unopened)).isEqualTo("ready");
        node.advance(Duration.ofMinutes(1));
        assertOnlyUnopenedStops();
    }

    @Test
    void an_unopened_session_does_not_delay_a_drain() {
        node.on(new NodeEvent.Drain(true));
        assertOnlyUnopenedStops();
    }

    @Test
    void the_first_of_an_eviction_and_an_opening_wins() {
        node.on(new NodeEvent.Retire(opened, NodeEvent.Retire.EVICTED));
        node.on(new NodeEvent.Retire(unopened, NodeEvent.Retire.EVICTED));
        node.on(new NodeEvent.Opened(unopened));
        assertOnlyUnopenedStops();
    }

    private void assertOnlyUnopenedStops() {
        assertThat(node.stateName(unopened)).isEqualTo("draining");
        assertThat(node.stateName(opened)).isEqualTo("ready");
    }

    private NodeAnswer startEarly(int number) {
        Purpose early = new Purpose.Early(node.now.plus(Duration.ofHours(1)));
        return node.on(new NodeEvent.Start(
                NodeStateFixture.key("s" + number, "lab"),
                NodeStateFixture.app("lab", node.demand),
                NodeStateFixture.id(number),
                "early",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                early));
    }

    private SessionId readyEarly(int number) {
        SessionId id = ((NodeAnswer.Granted) startEarly(number)).session().id();
        node.launched(id);
        node.on(new NodeEvent.ProbeSucceeded(id));
        return id;
    }
}
