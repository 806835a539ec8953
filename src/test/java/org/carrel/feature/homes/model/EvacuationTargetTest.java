package org.carrel.feature.homes.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.domain.machine.NodeName;
import org.junit.jupiter.api.Test;

class EvacuationTargetTest {
    private static final NodeName N2 = new NodeName("n2");
    private static final NodeName N3 = new NodeName("n3");

    private static EvacuationTarget target(NodeName node, long weight, int homes, boolean hasReplica) {
        return new EvacuationTarget(node, weight, homes, hasReplica, false, false);
    }

    @Test
    void prefers_the_node_with_the_replica() {
        assertThat(EvacuationTarget.choose(List.of(target(N2, 1, 0, false), target(N3, 1, 5, true)), 20))
                .contains(N3);
    }

    @Test
    void spreads_homes_by_capacity_even_if_one_node_has_all_replicas() {
        int small = 0;
        int large = 0;
        for (int remaining = 60; remaining > 0; remaining--) {
            var targets = List.of(target(N2, 10, small, true), target(N3, 20, large, false));
            if (EvacuationTarget.choose(targets, remaining).orElseThrow().equals(N2)) small++;
            else large++;
        }
        assertThat(List.of(small, large)).containsExactly(20, 40);
    }

    @Test
    void tries_another_node_after_a_failure() {
        var failed = new EvacuationTarget(N2, 1, 0, true, false, true);
        assertThat(EvacuationTarget.choose(List.of(failed, target(N3, 1, 9, false)), 1))
                .contains(N3);
    }

    @Test
    void a_home_follows_its_users_group_folder() {
        var withFolder = new EvacuationTarget(N3, 1, 9, false, true, false);
        assertThat(EvacuationTarget.choose(List.of(target(N2, 1, 0, true), withFolder), 1))
                .contains(N3);
    }
}
