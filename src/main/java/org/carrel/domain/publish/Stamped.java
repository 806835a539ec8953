package org.carrel.domain.publish;

import java.time.Instant;

/// A value that several gateways may set at once: on all nodes the later one holds.
/// @param at in ms since 1970, later than the one it replaced
public record Stamped<T>(long at, T value) {
    /// Also where this machine's clock is behind.
    Stamped<T> set(T other, Instant now) {
        return other.equals(value) ? this : new Stamped<>(Math.max(at + 1, now.toEpochMilli()), other);
    }

    Stamped<T> later(Stamped<T> other) {
        if (at != other.at) return at > other.at ? this : other;
        return value.hashCode() >= other.value.hashCode() ? this : other;
    }
}
