package org.carrel.feature.courses;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Takes items from several groups in turn, so that a large group does not delay a small one.
final class RoundRobin<G, T> {
    private final Function<G, List<T>> itemsOf;
    private final Map<G, Iterator<T>> remaining = new HashMap<>();

    /// @param itemsOf is called once for each group, in the group's first round
    RoundRobin(Function<G, List<T>> itemsOf) {
        this.itemsOf = itemsOf;
    }

    /// Returns the next item of each group that has one left. Groups may join and leave between rounds.
    List<T> nextRound(List<G> groups) {
        List<T> round = new ArrayList<>();
        for (G group : groups) {
            Iterator<T> items =
                    remaining.computeIfAbsent(group, it -> itemsOf.apply(it).iterator());
            if (items.hasNext()) round.add(items.next());
        }
        return round;
    }
}
