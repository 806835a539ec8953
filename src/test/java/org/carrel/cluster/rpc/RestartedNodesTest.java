package org.carrel.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.node.Metadata;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.support.Members;
import org.junit.jupiter.api.Test;

class RestartedNodesTest {
    private static final OtherNode SILENT = Members.node(2, State.UNREACHABLE, 7443, Metadata.NONE);
    private static final Instant HEARD = SILENT.silentSince().orElseThrow();
    private static final Instant BACK = HEARD.plusSeconds(3);

    private static State state(OtherNode node, Map<NodeId, Instant> answering, Instant now) {
        return RestartedNodes.reachable(Map.of(node.name(), node), answering, now)
                .get(node.name())
                .state();
    }

    @Test
    void who_answers_again_is_within_reach_before_the_cluster_knows_it() {
        assertThat(state(SILENT, Map.of(SILENT.id(), BACK), BACK.plusSeconds(20)))
                .isEqualTo(State.UP);
    }

    @Test
    void who_answered_before_it_fell_silent_is_dead() {
        assertThat(state(SILENT, Map.of(SILENT.id(), HEARD.minus(Duration.ofHours(1))), BACK))
                .isEqualTo(State.UNREACHABLE);
        assertThat(state(SILENT, Map.of(), BACK)).isEqualTo(State.UNREACHABLE);
    }

    @Test
    void who_does_not_become_a_member_again_is_shown_as_it_is() {
        assertThat(state(SILENT, Map.of(SILENT.id(), BACK), BACK.plus(RestartedNodes.REJOINING)))
                .isEqualTo(State.UNREACHABLE);
    }
}
