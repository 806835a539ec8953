package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.PlacementStrategy.Offer;
import org.junit.jupiter.api.Test;

class PlacementStrategyTest {
    private static final Offer SMALL = offer("small", KnownNodeFixtures.load(4, 2));
    private static final Offer LARGE = offer("large", KnownNodeFixtures.load(16, 6));
    private static final Offer NEARLY_FULL = offer("nearly", KnownNodeFixtures.load(16, 14));

    @Test
    void spread_prefers_the_node_that_is_emptiest_after_the_placement() {
        assertThat(ranked(PlacementStrategy.SPREAD, SMALL, LARGE, NEARLY_FULL))
                .containsExactly("large", "small", "nearly");
    }

    @Test
    void fewest_sessions_ignores_the_size_of_the_node() {
        assertThat(ranked(PlacementStrategy.FEWEST_SESSIONS, LARGE, NEARLY_FULL, SMALL))
                .containsExactly("small", "large", "nearly");
    }

    @Test
    void pack_takes_the_fullest_below_the_high_water_mark() {
        assertThat(ranked(PlacementStrategy.PACK, LARGE, NEARLY_FULL, SMALL))
                .containsExactly("small", "large", "nearly");
    }

    @Test
    void pack_spreads_while_anything_is_being_started() {
        NodeLoad busy = new NodeLoad(
                LARGE.load().capacity(), LARGE.load().committed(), LARGE.load().live(), 1, 0);
        assertThat(ranked(PlacementStrategy.PACK, SMALL, offer("large", busy))).containsExactly("large", "small");
    }

    @Test
    void the_keys_candidate_order_breaks_ties() {
        Offer twin = offer("twin", SMALL.load());
        assertThat(ranked(PlacementStrategy.SPREAD, SMALL, twin)).containsExactly("small", "twin");
        assertThat(ranked(PlacementStrategy.SPREAD, twin, SMALL)).containsExactly("twin", "small");
    }

    @Test
    void the_scarcest_resource_determines_how_full_a_node_is() {
        NodeLoad fewPlaces = new NodeLoad(
                new Capacity(new Resources(64_000, 64 * KnownNodeFixtures.GIB), 4, 1),
                new Resources(1_000, 2 * KnownNodeFixtures.GIB),
                2,
                0,
                0);
        assertThat(fewPlaces.utilizationWith(KnownNodeFixtures.DEMAND)).isEqualTo(750_000);
    }

    @Test
    void the_maximum_capacity_does_not_overflow() {
        NodeLoad huge = new NodeLoad(
                new Capacity(new Resources(Integer.MAX_VALUE, Long.MAX_VALUE), Integer.MAX_VALUE, 1),
                new Resources(1, Long.MAX_VALUE / 2),
                1,
                0,
                0);
        assertThat(huge.utilizationWith(new Resources(1, 0))).isBetween(499_000L, 501_000L);
    }

    private static List<String> ranked(PlacementStrategy strategy, Offer... offers) {
        return strategy.ranked(List.of(offers), load -> load.utilizationWith(KnownNodeFixtures.DEMAND)).stream()
                .map(Offer::node)
                .map(NodeName::value)
                .toList();
    }

    private static Offer offer(String name, NodeLoad load) {
        return new Offer(new NodeName(name), load);
    }
}
