package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BinaryOperator;

/// Checks that a merge function converges: the result depends neither on the order of merging nor on repetition.
public final class MergeLaws {
    private static final int HISTORIES = 200;
    private static final int STEPS = 25;

    /// Makes a random change to a node's copy of a record.
    public interface RandomChange<V> {
        V apply(V record, String writer, Random random);
    }

    private MergeLaws() {}

    /// Lets three nodes change and exchange one record at random, and checks the laws on the states that occur.
    public static <V> void check(V initial, BinaryOperator<V> merge, RandomChange<V> change) {
        for (int seed = 0; seed < HISTORIES; seed++) {
            Random random = new Random(seed);
            List<V> nodes = new ArrayList<>(List.of(initial, initial, initial));
            List<V> states = new ArrayList<>(List.of(initial));
            for (int step = 0; step < STEPS; step++) {
                int node = random.nextInt(nodes.size());
                V before = nodes.get(node);
                V after = random.nextInt(3) == 0
                        ? merge.apply(before, any(states, random))
                        : change.apply(before, "writer-" + node, random);
                assertThat(merge.apply(before, after))
                        .as("a change survives merging, seed %d", seed)
                        .isEqualTo(after);
                nodes.set(node, after);
                states.add(after);
                checkLaws(merge, after, any(states, random), any(states, random), seed);
            }
        }
    }

    private static <V> void checkLaws(BinaryOperator<V> merge, V a, V b, V c, int seed) {
        assertThat(merge.apply(a, a)).as("idempotent, seed %d", seed).isEqualTo(a);
        assertThat(merge.apply(a, b)).as("commutative, seed %d", seed).isEqualTo(merge.apply(b, a));
        assertThat(merge.apply(merge.apply(a, b), c))
                .as("associative, seed %d", seed)
                .isEqualTo(merge.apply(a, merge.apply(b, c)));
    }

    private static <V> V any(List<V> states, Random random) {
        return states.get(random.nextInt(states.size()));
    }
}
