package org.carrel.domain.quota;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.TemporalAdjusters;

/// From Monday's first moment to the next Monday's, as people there count: an hour shorter or longer when clocks
/// change.
/// @param from  its first moment
/// @param until the first moment of the next
public record CalendarWeek(Instant from, Instant until) {
    public static CalendarWeek of(Instant now, ZoneId zone) {
        LocalDate monday = LocalDate.ofInstant(now, zone).with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
        return new CalendarWeek(
                monday.atStartOfDay(zone).toInstant(),
                monday.plusWeeks(1).atStartOfDay(zone).toInstant());
    }
}
