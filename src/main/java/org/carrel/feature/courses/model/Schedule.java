package org.carrel.feature.courses.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The weekly schedule of a course. The schedule uses local time, so daylight saving time does not shift the meetings.
/// @param length the duration of each meeting
/// @param weeks the number of consecutive weeks, 1 to `MAX_WEEKS`
public record Schedule(ZonedDateTime first, Duration length, int weeks) {
    public static final int MAX_WEEKS = 53;

    public Schedule {
        require(length.isPositive(), "a course must end after it starts");
        require(weeks >= 1 && weeks <= MAX_WEEKS, "weeks: must be between 1 and " + MAX_WEEKS + ", not " + weeks);
    }

    /// Returns all meetings in chronological order.
    public Stream<Meeting> meetings() {
        return IntStream.range(0, weeks)
                .mapToObj(week -> first.plusWeeks(week).toInstant())
                .map(from -> new Meeting(from, from.plus(length)));
    }

    /// Returns the meeting that is in progress, or otherwise the next meeting.
    public Optional<Meeting> currentOrNext(Instant now) {
        return meetings().filter(meeting -> now.isBefore(meeting.until())).findFirst();
    }
}
