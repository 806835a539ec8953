package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.text.Message;

/// Slows down launches after machines terminate without ever becoming ready. Such machines waste money, and usually
/// indicate a broken image. The delay grows with each failure. After five consecutive failures, machines are launched
/// one at a time.
///
/// The state is derived from the cloud provider's list of machines, so it survives a restart or replacement of the pool
/// manager.
/// @param failures the number of consecutive recent failures
/// @param last when the latest failed machine terminated
record CircuitBreaker(int failures, Instant last) {
    static final CircuitBreaker CLOSED = new CircuitBreaker(0, Instant.EPOCH);
    static final int FAILURE_THRESHOLD = 5;
    private static final Duration INITIAL_DELAY = Duration.ofSeconds(15);
    private static final Duration OPEN_DELAY = Duration.ofMinutes(5);
    private static final Duration MAX_DELAY = Duration.ofMinutes(30);

    /// Recounts the failed launches from the cloud provider's list of machines. Earlier failures keep counting
    /// until a machine becomes ready.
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
        CircuitBreaker fromList = new CircuitBreaker(
                ends.size(), ends.stream().max(Comparator.naturalOrder()).orElse(Instant.EPOCH));
        if (lastGood.isAfter(last)) return fromList;
        // Earlier failures may no longer appear in the list.
        int more = (int) ends.stream().filter(end -> end.isAfter(last)).count();
        return new CircuitBreaker(
                Math.max(fromList.failures, failures + more), fromList.last.isAfter(last) ? fromList.last : last);
    }

    boolean isOpen() {
        return failures >= FAILURE_THRESHOLD;
    }

    Instant until() {
        if (failures == 0) return Instant.EPOCH;
        int steps = Math.min(isOpen() ? failures - FAILURE_THRESHOLD : failures - 1, 4);
        Duration pause = (isOpen() ? OPEN_DELAY : INITIAL_DELAY).multipliedBy(1L << steps);
        return last.plus(pause.compareTo(MAX_DELAY) < 0 ? pause : MAX_DELAY);
    }

    /// Returns the reason why launches are paused, if they are.
    /// @param starting the number of machines that are not ready yet
    Optional<Message> pauseReason(int starting, Instant now) {

        if (until().isAfter(now))
            return Optional.of(
                    neverReady("; the next attempt is in " + DurationFormat.format(Duration.between(now, until()))
                            + (isOpen() ? ". Check the pool's image" : "")));
        if (isOpen() && starting > 0)
            return Optional.of(neverReady(", so machines are launched one at a time. Check the pool's image"));
        return Optional.empty();
    }

    /// Pages do not show the values, which are for administrators.
    private Message neverReady(String advice) {
        return Message.of(
                "machine.never-ready",
                "the last {which} never got ready{detail}",
                failures == 1 ? "machine" : failures + " machines",
                advice);
    }
}
