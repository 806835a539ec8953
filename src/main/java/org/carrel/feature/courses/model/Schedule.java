package org.carrel.feature.courses.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// When a course takes place: by the wall clock, so that it begins at nine in winter too.
/// @param length of each meeting
/// @param weeks  in a row, 1 to `WEEKS_MOST`
public record Schedule(ZonedDateTime first, Duration length, int weeks) {
    public static final int WEEKS_MOST = 53;

    public Schedule {
        require(length.isPositive(), "a course must end after it starts");
        require(weeks >= 1 && weeks <= WEEKS_MOST, "weeks: must be between 1 and " + WEEKS_MOST + ", not " + weeks);
    }

    /// the earliest first
    public Stream<Meeting> meetings() {
        return IntStream.range(0, weeks)
                .mapToObj(week -> first.plusWeeks(week).toInstant())
                .map(from -> new Meeting(from, from.plus(length)));
    }

    /// The one that is under way, else the next.
    public Optional<Meeting> coming(Instant now) {
        return meetings().filter(meeting -> now.isBefore(meeting.until())).findFirst();
    }
}
