package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.RendezvousHash.WeightedNode;
import org.junit.jupiter.api.Test;

class RendezvousHashTest {
    private static final int KEYS = 20_000;

    @Test
    void the_hash_never_changes() {
        assertThat(StableHash.of(List.of())).isEqualTo(0xf52a15e9a9b5e89bL);
        assertThat(StableHash.of(List.of("ada", "desk", "default"))).isEqualTo(8428657765790732979L);
    }

    @Test
    void lists_with_the_same_concatenation_hash_differently() {
        assertThat(StableHash.of(List.of("ab", "c"))).isNotEqualTo(StableHash.of(List.of("a", "bc")));
        assertThat(StableHash.of(List.of("ab", ""))).isNotEqualTo(StableHash.of(List.of("ab")));
    }

    @Test
    void the_fixed_point_logarithm_is_accurate() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 10_000; i++) {
            long hash = random.nextLong() >>> random.nextInt(40);
            double u = ((hash >>> 1) * 2.0 + (hash & 1)) / 0x1p64;
            assertThat(RendezvousHash.minusLog2(hash) / 0x1p30)
                    .as("of %x", hash)
                    .isCloseTo(-Math.log(u) / Math.log(2), within(1e-6));
        }
    }

    @Test
    void a_node_of_twice_the_weight_comes_first_twice_as_often() {
        Map<NodeName, Integer> firsts = new HashMap<>();
        for (int i = 0; i < KEYS; i++) firsts.merge(order(i, nodes(4, 8, 16)).getFirst(), 1, Integer::sum);
        for (int i = 0; i < 3; i++)
            assertThat(firsts.get(name(i)) / (double) KEYS).isCloseTo((4 << i) / 28.0, within(0.015));
    }

    @Test
    void removing_a_node_keeps_the_order_of_the_others() {
        List<WeightedNode> all = nodes(4, 8, 16, 8, 4);
        for (int i = 0; i < 2_000; i++) {
            List<NodeName> before = new ArrayList<>(order(i, all));
            before.remove(name(2));
            List<WeightedNode> rest = new ArrayList<>(all);
            rest.remove(2);
            assertThat(order(i, rest)).isEqualTo(before);
        }
    }

    @Test
    void the_order_in_which_nodes_are_named_does_not_matter() {
        for (int i = 0; i < 200; i++)
            assertThat(order(i, nodes(4, 8, 16).reversed())).isEqualTo(order(i, nodes(4, 8, 16)));
    }

    @Test
    void extreme_weights_do_not_overflow() {
        WeightedNode huge = new WeightedNode(name(0), Long.MAX_VALUE);
        WeightedNode small = new WeightedNode(name(1), 1);
        int firsts = 0;
        for (int i = 0; i < 1_000; i++)
            if (order(i, List.of(huge, small)).getFirst().equals(name(0))) firsts++;
        assertThat(firsts).isGreaterThanOrEqualTo(999);
    }

    private static List<NodeName> order(int key, List<WeightedNode> entrants) {
        return RendezvousHash.order(List.of("k" + key), entrants);
    }

    private static List<WeightedNode> nodes(int... weights) {
        List<WeightedNode> entrants = new ArrayList<>();
        for (int weight : weights) entrants.add(new WeightedNode(name(entrants.size()), weight));
        return entrants;
    }

    private static NodeName name(int number) {
        return new NodeName("n" + number);
    }
}
