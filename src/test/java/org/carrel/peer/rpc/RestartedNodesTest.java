package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.node.Metadata;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class RestartedNodesTest {
    private static final OtherNode UNREACHABLE_NODE = TestMembers.node(2, State.UNREACHABLE, 7443, Metadata.NONE);
    private static final Instant LAST_CONTACT =
            UNREACHABLE_NODE.unreachableSince().orElseThrow();
    private static final Instant RESPONDED_AT = LAST_CONTACT.plusSeconds(3);

    private static State state(OtherNode node, Map<NodeId, Instant> answering, Instant now) {
        return RestartedNodes.reachable(Map.of(node.name(), node), answering, now)
                .get(node.name())
                .state();
    }

    @Test
    void a_node_that_responds_again_is_reachable_before_membership_reports_it() {
        assertThat(state(UNREACHABLE_NODE, Map.of(UNREACHABLE_NODE.id(), RESPONDED_AT), RESPONDED_AT.plusSeconds(20)))
                .isEqualTo(State.UP);
    }

    @Test
    void a_response_from_before_the_outage_does_not_make_a_node_reachable() {
        assertThat(state(
                        UNREACHABLE_NODE,
                        Map.of(UNREACHABLE_NODE.id(), LAST_CONTACT.minus(Duration.ofHours(1))),
                        RESPONDED_AT))
                .isEqualTo(State.UNREACHABLE);
        assertThat(state(UNREACHABLE_NODE, Map.of(), RESPONDED_AT)).isEqualTo(State.UNREACHABLE);
    }

    @Test
    void a_node_that_does_not_rejoin_in_time_is_shown_as_unreachable() {
        assertThat(state(
                        UNREACHABLE_NODE,
                        Map.of(UNREACHABLE_NODE.id(), RESPONDED_AT),
                        RESPONDED_AT.plus(RestartedNodes.REJOIN_TIMEOUT)))
                .isEqualTo(State.UNREACHABLE);
    }
}
