package org.carrel.feature.publishing.schedules;

import static org.carrel.domain.Require.require;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.schedules.Recurrence.Frequency;
import org.jspecify.annotations.Nullable;

/// A schedule in the REST API. Only the fields that the frequency needs may be present.
/// @param frequency `minutes | hourly | daily | weekly | monthly`
/// @param interval for `minutes`, the number of minutes between runs
/// @param minute for `hourly`, the minute of the hour
/// @param time for `daily`, `weekly` and `monthly`, the local time as `HH:MM`
/// @param weekdays for `weekly`, some of `mon` to `sun`
/// @param day for `monthly`, the day of the month. A shorter month uses its last day
/// @param zone an IANA time zone, such as `Europe/Paris`
/// @param parameters the report's parameters. A request without this field keeps the current ones
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ScheduleSpec(
        String frequency,
        @Nullable Integer interval,
        @Nullable Integer minute,
        @Nullable String time,
        @Nullable List<String> weekdays,
        @Nullable Integer day,
        String zone,
        @Nullable Map<String, Object> parameters) {
    private static final List<String> WEEKDAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");

    static ScheduleSpec of(Recurrence recurrence, RunParameters parameters) {
        Frequency frequency = recurrence.frequency();
        return new ScheduleSpec(
                frequency.word(),
                frequency == Frequency.MINUTES ? recurrence.minutes() : null,
                frequency == Frequency.HOURLY ? recurrence.minutes() : null,
                frequency == Frequency.MINUTES || frequency == Frequency.HOURLY
                        ? null
                        : recurrence.timeOfDay().toString(),
                frequency == Frequency.WEEKLY
                        ? recurrence.days().stream()
                                .map(it -> WEEKDAYS.get(it - 1))
                                .toList()
                        : null,
                frequency == Frequency.MONTHLY ? recurrence.days().getFirst() : null,
                recurrence.zone(),
                parameters.ifAny().map(RunParameters::values).orElse(null));
    }

    public ScheduleSpec withParameters(Map<String, Object> values) {
        return new ScheduleSpec(frequency, interval, minute, time, weekdays, day, zone, values);
    }

    /// Describes a valid schedule in English.
    public String describe() {
        return switch (parseFrequency()) {
            case MINUTES -> Objects.equals(interval, 1) ? "every minute" : "every " + interval + " minutes";
            case HOURLY -> "every hour at minute %d (%s)".formatted(minute, zone);
            case DAILY -> "every day at %s (%s)".formatted(time, zone);
            case WEEKLY ->
                "every %s at %s (%s)".formatted(String.join(", ", required(weekdays, "weekdays")), time, zone);
            case MONTHLY -> "on day %d of every month at %s (%s)".formatted(day, time, zone);
        };
    }

    /// @throws IllegalArgumentException with a message for the user
    Recurrence parse() {
        Frequency parsed = parseFrequency();
        int minutes = switch (parsed) {
            case MINUTES -> required(interval, "interval");
            case HOURLY -> required(minute, "minute");
            case DAILY, WEEKLY, MONTHLY -> parseTime(required(time, "time"));
        };
        List<Integer> days = switch (parsed) {
            case MINUTES, HOURLY, DAILY -> List.of();
            case WEEKLY ->
                required(weekdays, "weekdays").stream()
                        .map(ScheduleSpec::parseWeekday)
                        .toList();
            case MONTHLY -> List.of(required(day, "day"));
        };
        Recurrence recurrence = new Recurrence(parsed, minutes, days, required(zone, "zone"));
        require(
                of(recurrence, RunParameters.NONE).fieldCount() == fieldCount(),
                "the schedule has a field that does not apply to the frequency " + frequency);
        return recurrence;
    }

    private long fieldCount() {
        return Stream.of(interval, minute, time, weekdays, day)
                .filter(Objects::nonNull)
                .count();
    }

    private Frequency parseFrequency() {
        return Stream.of(Frequency.values())
                .filter(it -> it.word().equals(frequency))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the frequency must be minutes, hourly, daily, weekly or monthly"));
    }

    private static int parseTime(String text) {
        require(text.matches("[0-9]{1,2}:[0-5][0-9]"), "the time must have the form HH:MM, such as 07:30");
        int colon = text.indexOf(':');
        return Integer.parseInt(text.substring(0, colon)) * 60 + Integer.parseInt(text.substring(colon + 1));
    }

    private static int parseWeekday(@Nullable String name) {
        int index = WEEKDAYS.indexOf(String.valueOf(name));
        require(index >= 0, "a day of the week must be one of " + String.join(", ", WEEKDAYS));
        return index + 1;
    }

    private static <T> T required(@Nullable T value, String field) {
        if (value == null) throw new IllegalArgumentException("the schedule needs the field " + field);
        return value;
    }
}
