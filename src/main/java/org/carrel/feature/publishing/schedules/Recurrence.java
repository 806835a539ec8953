package org.carrel.feature.publishing.schedules;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.text.Message;

/// The times at which a schedule is due.
///
/// `MINUTES` and `HOURLY` count elapsed time, so daylight saving time does not affect them. The other frequencies
/// follow the local clock. A time that the clock skips moves forward by the length of the gap, and a time that occurs
/// twice is due only the first time, as in [ZonedDateTime#of(LocalDate, LocalTime, ZoneId)].
/// @param minutes for `MINUTES`, the interval; for `HOURLY`, the minute of the hour; otherwise the minute of the day
/// @param days for `WEEKLY`, the ISO days of the week; for `MONTHLY`, the day of the month; otherwise empty
/// @param zone an IANA time zone
record Recurrence(Frequency frequency, int minutes, List<Integer> days, String zone) {
    /// How often a schedule repeats.
    enum Frequency {
        MINUTES,
        HOURLY,
        DAILY,
        WEEKLY,
        MONTHLY;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Recurrence {
        days = days.stream().distinct().sorted().toList();
        require(
                ZoneId.getAvailableZoneIds().contains(zone),
                "the time zone is unknown; use a name such as Europe/Paris or UTC");
        switch (frequency) {
            case MINUTES -> require(minutes >= 1 && minutes <= 1440, "the interval must be between 1 and 1440 minutes");
            case HOURLY -> require(minutes >= 0 && minutes < 60, "the minute must be between 0 and 59");
            case DAILY, WEEKLY, MONTHLY ->
                require(minutes >= 0 && minutes < 1440, "the time must be between 00:00 and 23:59");
        }
        if (frequency == Frequency.WEEKLY)
            require(areWithin(days, 7), Message.of("schedule.needs-day", "choose at least one day of the week"));
        if (frequency == Frequency.MONTHLY)
            require(areWithin(days, 31), "the day of the month must be between 1 and 31");
    }

    private static boolean areWithin(List<Integer> sorted, int max) {
        return !sorted.isEmpty() && sorted.getFirst() >= 1 && sorted.getLast() <= max;
    }

    /// Returns the last due time that is not after `now`.
    Instant latest(Instant now) {
        if (interval().isEmpty())
            return dueTimesFrom(now, -1)
                    .filter(it -> !it.isAfter(now))
                    .findFirst()
                    .orElseThrow();
        long offset = ZoneId.of(zone).getRules().getStandardOffset(now).getTotalSeconds();
        long local = now.getEpochSecond() + offset - (frequency == Frequency.HOURLY ? minutes * 60L : 0);
        return Instant.ofEpochSecond(now.getEpochSecond()
                - Math.floorMod(local, interval().orElseThrow().toSeconds()));
    }

    /// Returns the first due time after `now`.
    Instant next(Instant now) {
        return interval()
                .map(it -> latest(now).plus(it))
                .orElseGet(() ->
                        dueTimesFrom(now, 1).filter(now::isBefore).findFirst().orElseThrow());
    }

    boolean isMoreFrequentThan(Duration minimum) {
        return interval().filter(it -> it.toMinutes() < minimum.toMinutes()).isPresent();
    }

    /// Applies a minimum interval that an administrator has raised since the schedule was saved.
    Recurrence limitedTo(Duration minimum) {
        return isMoreFrequentThan(minimum)
                ? new Recurrence(Frequency.MINUTES, (int) minimum.toMinutes(), List.of(), zone)
                : this;
    }

    LocalTime timeOfDay() {
        return LocalTime.MIDNIGHT.plusMinutes(minutes);
    }

    private Optional<Duration> interval() {
        return switch (frequency) {
            case MINUTES -> Optional.of(Duration.ofMinutes(minutes));
            case HOURLY -> Optional.of(Duration.ofHours(1));
            case DAILY, WEEKLY, MONTHLY -> Optional.empty();
        };
    }

    /// Starts one day early, because a change of the clock near midnight can move a time to another day.
    /// @param direction 1 for the future, or -1 for the past
    private Stream<Instant> dueTimesFrom(Instant now, int direction) {
        ZoneId local = ZoneId.of(zone);
        return Stream.iterate(LocalDate.ofInstant(now, local).minusDays(direction), day -> day.plusDays(direction))
                .filter(this::includes)
                .map(day -> ZonedDateTime.of(day, timeOfDay(), local).toInstant());
    }

    private boolean includes(LocalDate day) {
        return switch (frequency) {
            case MINUTES, HOURLY, DAILY -> true;
            case WEEKLY -> days.contains(day.getDayOfWeek().getValue());
            case MONTHLY -> day.getDayOfMonth() == Math.min(days.getFirst(), day.lengthOfMonth());
        };
    }
}
