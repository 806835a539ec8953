package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.DurationFormat;

/// Machines that end without ever having been ready cost money for nothing; most often their image is bad. After each
/// the next launch waits longer, and after five in a row one is tried at a time.
///
/// It is read off the engine's list, so a successor, or a manager that starts again and again, doesn't begin anew.
/// @param failures in a row, the latest ones
/// @param last     when the latest ended
record CircuitBreaker(int failures, Instant last) {
    static final CircuitBreaker CLOSED = new CircuitBreaker(0, Instant.EPOCH);
    static final int OPENS_AT = 5;
    private static final Duration FIRST = Duration.ofSeconds(15);
    private static final Duration OPEN = Duration.ofMinutes(5);
    private static final Duration MOST = Duration.ofMinutes(30);

    /// What the list says, and what is known from before for as long as nothing got ready since.
    CircuitBreaker after(List<RentedMachine> listed) {
        Instant lastGood = listed.stream()
                .filter(machine -> machine.notes().ready())
                .map(RentedMachine::began)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
        List<Instant> ends = listed.stream()
                .filter(machine -> !machine.isThere() && !machine.notes().ready())
                .filter(machine -> machine.began().isAfter(lastGood))
                .map(machine -> machine.until().orElse(machine.began()))
                .toList();
        CircuitBreaker told = new CircuitBreaker(
                ends.size(), ends.stream().max(Comparator.naturalOrder()).orElse(Instant.EPOCH));
        if (lastGood.isAfter(last)) return told;
        // the earlier ones may have left the list
        int more = (int) ends.stream().filter(end -> end.isAfter(last)).count();
        return new CircuitBreaker(Math.max(told.failures, failures + more), told.last.isAfter(last) ? told.last : last);
    }

    boolean isOpen() {
        return failures >= OPENS_AT;
    }

    Instant until() {
        if (failures == 0) return Instant.EPOCH;
        int steps = Math.min(isOpen() ? failures - OPENS_AT : failures - 1, 4);
        Duration pause = (isOpen() ? OPEN : FIRST).multipliedBy(1L << steps);
        return last.plus(pause.compareTo(MOST) < 0 ? pause : MOST);
    }

    /// Why nothing more is launched now.
    /// @param underWay machines that aren't ready yet
    Optional<String> hindrance(int underWay, Instant now) {
        String failed = failures == 1
                ? "the last machine never got ready"
                : "the last " + failures + " machines never got ready";
        if (until().isAfter(now))
            return Optional.of(
                    failed + "; the next attempt is in " + DurationFormat.words(Duration.between(now, until()))
                            + (isOpen() ? ". Check the pool's image" : ""));
        if (isOpen() && underWay > 0)
            return Optional.of(failed + ", so machines are launched one at a time. Check the pool's image");
        return Optional.empty();
    }
}
