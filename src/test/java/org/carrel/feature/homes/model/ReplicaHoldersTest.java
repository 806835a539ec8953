package org.carrel.feature.homes.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.homes.model.ReplicaHolders.Candidate;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class ReplicaHoldersTest {
    private static final UserId ADA = new UserId("ada");

    private static Candidate node(String name, boolean answers, boolean hasRoom, long has) {
        return new Candidate(
                new NodeName(name),
                answers,
                hasRoom,
                has == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(has)));
    }

    @Test
    void a_replica_stays_where_it_is_and_the_newest_counts() {
        for (String holder : List.of("n2", "n3", "n4"))
            assertThat(ReplicaHolders.choose(
                            ADA,
                            List.of(node("n1", true, true, 1), node(holder, true, true, 2), node("n5", true, true, 0))))
                    .contains(new NodeName(holder));
    }

    @Test
    void a_holder_that_is_silent_for_a_short_time_is_waited_for() {
        assertThat(ReplicaHolders.choose(ADA, List.of(node("n2", false, true, 1), node("n3", true, true, 0))))
                .isEmpty();
    }

    @Test
    void a_full_holder_gives_it_to_one_with_room() {
        assertThat(ReplicaHolders.choose(ADA, List.of(node("n2", true, false, 1), node("n3", true, true, 0))))
                .contains(new NodeName("n3"));
        assertThat(ReplicaHolders.choose(ADA, List.of(node("n2", true, false, 1))))
                .isEmpty();
    }
}
