package org.carrel.domain.quota;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.TemporalAdjusters;

/// A week that starts on Monday at midnight, local time. The week is an hour shorter or longer when daylight saving
/// time starts or ends.
/// @param from the start of the week
/// @param until the start of the next week
public record CalendarWeek(Instant from, Instant until) {
    public static CalendarWeek of(Instant now, ZoneId zone) {
        LocalDate monday = LocalDate.ofInstant(now, zone).with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
        return new CalendarWeek(
                monday.atStartOfDay(zone).toInstant(),
                monday.plusWeeks(1).atStartOfDay(zone).toInstant());
    }
}
