package org.carrel.web.rest;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Optional;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.text.Message;

/// The time range that query parameters select. Without them, the range covers all time.
/// @param until the end of the range, exclusive
record DayFilter(Instant from, Instant until) {
    /// Reads the parameter `day`.
    /// @param zone the time zone that determines day boundaries
    static DayFilter of(ApiCall apiCall, ZoneId zone) {
        return between(apiCall.day("day"), apiCall.day("day"), zone);
    }

    /// Reads the parameter `day` or, without it, `from` and `to`.
    static DayFilter ofRange(ApiCall apiCall, ZoneId zone) {
        if (apiCall.day("day").isPresent()) return of(apiCall, zone);
        DayFilter range = between(apiCall.day("from"), apiCall.day("to"), zone);
        if (!range.from.isBefore(range.until))
            throw apiCall.refuse(400, Message.of("days.reversed", "to: the last day must not be before the first day"));
        return range;
    }

    private static DayFilter between(Optional<LocalDate> first, Optional<LocalDate> last, ZoneId zone) {
        return new DayFilter(
                first.map(day -> day.atStartOfDay(zone).toInstant()).orElse(Instant.EPOCH),
                last.map(day -> day.plusDays(1).atStartOfDay(zone).toInstant()).orElse(HistoryQuery.LATEST));
    }
}
