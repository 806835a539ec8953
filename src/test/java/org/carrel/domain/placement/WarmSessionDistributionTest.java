package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class WarmSessionDistributionTest {
    private static final PlacementRequest REQUEST = PlacementRequest.of(
            PreloadedSessionKeys.of(Role.WARM, KnownNodeFixtures.APP_ID, "0", 0), KnownNodeFixtures.DEMAND);

    private final List<KnownNode> knownNodes = new ArrayList<>(List.of(
            KnownNodeFixtures.member("n1", 8), KnownNodeFixtures.member("n2", 8), KnownNodeFixtures.member("n3", 16)));

    private Map<NodeName, Integer> shares(int minFree, int max) {
        return shares(new WarmSessionRules(minFree, max, Duration.ofHours(1)), Instant.EPOCH);
    }

    private Map<NodeName, Integer> shares(WarmSessionRules warm, Instant now) {
        return WarmSessionDistribution.of(new KnownNodes(knownNodes), REQUEST, warm, now);
    }

    private static int sum(Map<NodeName, Integer> shares) {
        return shares.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Test
    void distributes_warm_sessions_in_proportion_to_node_size() {
        assertThat(shares(8, 100))
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of(new NodeName("n1"), 2, new NodeName("n2"), 2, new NodeName("n3"), 4));
        assertThat(sum(shares(5, 100))).isEqualTo(5);
    }

    @Test
    void a_scheduled_class_gets_one_warm_session_per_user() {
        Instant nine = Instant.parse("2026-10-05T09:00:00Z");
        ExpectedUsers statistics = new ExpectedUsers("Statistics 1", nine, nine.plusSeconds(3600), 12);
        WarmSessionRules warm = new WarmSessionRules(2, 100, Duration.ofHours(1), List.of(statistics));
        assertThat(sum(shares(warm, nine.minusSeconds(1200)))).isEqualTo(2);
        assertThat(sum(shares(warm, nine.minusSeconds(300)))).isEqualTo(12);
        assertThat(warm.targetCount(5, nine)).as("five have come").isEqualTo(7);
        assertThat(warm.targetCount(11, nine)).isEqualTo(2);
        assertThat(sum(shares(warm, nine.plusSeconds(3600)))).isEqualTo(2);
    }

    @Test
    void other_nodes_take_the_share_of_an_ineligible_node() {
        knownNodes.set(2, KnownNodeFixtures.draining(knownNodes.get(2)));
        assertThat(shares(4, 100)).isEqualTo(Map.of(new NodeName("n1"), 2, new NodeName("n2"), 2));
        assertThat(sum(shares(100, 100))).as("no more than there is room for").isEqualTo(16);
    }

    @Test
    void sessions_in_use_count_toward_the_maximum() {
        Set<SessionKey> keys = Set.of(
                new SessionKey(new UserId("ada"), KnownNodeFixtures.APP_ID, "default"),
                new SessionKey(new UserId("ben"), KnownNodeFixtures.APP_ID, "default"),
                PreloadedSessionKeys.of(Role.WARM, KnownNodeFixtures.APP_ID, "0", 1));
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
