package org.carrel.feature.homes.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.ReplicaHolders.Candidate;
import org.junit.jupiter.api.Test;

class ReplicaHoldersTest {
    private static final UserId ADA = new UserId("ada");

    private static Candidate node(String name, boolean reachable, boolean hasRoom, long replicaSecond) {
        return new Candidate(
                new NodeName(name),
                reachable,
                hasRoom,
                replicaSecond == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(replicaSecond)));
    }

    @Test
    void prefers_the_node_with_the_newest_replica() {
        for (String holder : List.of("n2", "n3", "n4"))
            assertThat(ReplicaHolders.choose(
                            ADA,
                            List.of(node("n1", true, true, 1), node(holder, true, true, 2), node("n5", true, true, 0))))
                    .contains(new NodeName(holder));
    }

    @Test
    void waits_for_a_briefly_unreachable_replica_node() {
        assertThat(ReplicaHolders.choose(ADA, List.of(node("n2", false, true, 1), node("n3", true, true, 0))))
                .isEmpty();
    }

    @Test
    void moves_the_replica_from_a_full_node_to_one_with_space() {
        assertThat(ReplicaHolders.choose(ADA, List.of(node("n2", true, false, 1), node("n3", true, true, 0))))
                .contains(new NodeName("n3"));
        assertThat(ReplicaHolders.choose(ADA, List.of(node("n2", true, false, 1))))
                .isEmpty();
    }
}
