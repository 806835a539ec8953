package org.carrel.peer.membership;

import org.jspecify.annotations.Nullable;

/// Caches the result of a computation for the most recent input. This class is not thread-safe.
/// @param <K> the input type, whose `equals` method determines whether the cached result is reused
final class Memoized<K, V> {
    /// Computes a value from an input.
    /// @param <E> the exception thrown on failure, in which case nothing is cached
    interface Computation<K, V, E extends Exception> {
        V compute(K input) throws E;
    }

    private record Entry<K, V>(K input, V value) {}

    private @Nullable Entry<K, V> last;

    <E extends Exception> V of(K input, Computation<K, V, E> computation) throws E {
        Entry<K, V> entry = last;
        if (entry == null || !entry.input().equals(input)) entry = new Entry<>(input, computation.compute(input));
        last = entry;
        return entry.value();
    }
}
