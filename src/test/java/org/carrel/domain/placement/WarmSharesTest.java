package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.Warm;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.session.LoadedKeys;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class WarmSharesTest {
    private static final PlacementRequest WISH =
            PlacementRequest.of(LoadedKeys.of(Role.WARM, Machines.DESK, "0", 0), Machines.DEMAND);

    private final List<KnownNode> knownNodes =
            new ArrayList<>(List.of(Machines.member("n1", 8), Machines.member("n2", 8), Machines.member("n3", 16)));

    private Map<NodeName, Integer> shares(int minFree, int max) {
        return shares(new Warm(minFree, max, Duration.ofHours(1)), Instant.EPOCH);
    }

    private Map<NodeName, Integer> shares(Warm warm, Instant now) {
        return WarmShares.of(new KnownNodes(knownNodes), WISH, warm, now);
    }

    private static int sum(Map<NodeName, Integer> shares) {
        return shares.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Test
    void each_node_has_as_many_as_fit_its_size() {
        assertThat(shares(8, 100))
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of(new NodeName("n1"), 2, new NodeName("n2"), 2, new NodeName("n3"), 4));
        assertThat(sum(shares(5, 100))).isEqualTo(5);
    }

    @Test
    void a_class_in_the_calendar_has_one_for_each_of_its_users() {
        Instant nine = Instant.parse("2026-10-05T09:00:00Z");
        ExpectedUsers statistics = new ExpectedUsers("Statistics 1", nine, nine.plusSeconds(3600), 12);
        Warm warm = new Warm(2, 100, Duration.ofHours(1), List.of(statistics));
        assertThat(sum(shares(warm, nine.minusSeconds(1200)))).isEqualTo(2);
        assertThat(sum(shares(warm, nine.minusSeconds(300)))).isEqualTo(12);
        assertThat(warm.wanted(5, nine)).as("five have come").isEqualTo(7);
        assertThat(warm.wanted(11, nine)).isEqualTo(2);
        assertThat(sum(shares(warm, nine.plusSeconds(3600)))).isEqualTo(2);
    }

    @Test
    void who_can_take_none_has_none_and_the_others_have_them_all() {
        knownNodes.set(2, Machines.draining(knownNodes.get(2)));
        assertThat(shares(4, 100)).isEqualTo(Map.of(new NodeName("n1"), 2, new NodeName("n2"), 2));
        assertThat(sum(shares(100, 100))).as("no more than there is room for").isEqualTo(16);
    }

    @Test
    void those_that_users_have_count_for_the_most_there_are_to_be() {
        Set<SessionKey> keys = Set.of(
                new SessionKey(new UserId("ada"), Machines.DESK, "default"),
                new SessionKey(new UserId("ben"), Machines.DESK, "default"),
                LoadedKeys.of(Role.WARM, Machines.DESK, "0", 1));
        KnownNode first = knownNodes.getFirst();
        knownNodes.set(
                0,
                new KnownNode(
                        first.name(),
                        first.reach(),
                        first.since(),
                        false,
                        first.apps(),
                        first.labels(),
                        first.load(),
                        Optional.of(keys)));
        assertThat(sum(shares(4, 5))).isEqualTo(3);
        assertThat(sum(shares(2, 2))).isZero();
    }
}
