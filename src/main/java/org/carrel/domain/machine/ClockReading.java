package org.carrel.domain.machine;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The two clocks of a node, read at one moment.
/// @param system   the machine's clock
/// @param internal Carrel's clock, which is set from the machine's clock at startup and ignores later jumps
public record ClockReading(Instant system, Instant internal) {
    /// The largest tolerated clock difference between nodes. Synchronized clocks differ by far less.
    public static final Duration MAX_SKEW = Duration.ofSeconds(5);

    /// @param offset the clock difference, which is positive if the other node is ahead
    /// @param onlyInternal whether only Carrel's clocks differ, which means that a system clock was corrected after
    ///     Carrel started
    public record Skew(Duration offset, boolean onlyInternal) {}

    /// Returns the clock skew of the remote node that sent this reading. A time between `before` and `after` counts
    /// as exact, so a slow response is never mistaken for skew.
    /// @param before the local clocks just before the reading was requested
    /// @param after the local clocks just after the reading arrived
    public Optional<Skew> skewFrom(ClockReading before, ClockReading after) {
        return offset(system, before.system, after.system)
                .map(offset -> new Skew(offset, false))
                .or(() -> offset(internal, before.internal, after.internal).map(offset -> new Skew(offset, true)));
    }

    private static Optional<Duration> offset(Instant other, Instant before, Instant after) {
        if (other.isAfter(after.plus(MAX_SKEW))) return Optional.of(Duration.between(after, other));
        if (other.isBefore(before.minus(MAX_SKEW))) return Optional.of(Duration.between(before, other));
        return Optional.empty();
    }
}
