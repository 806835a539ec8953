package org.carrel.web.rest;

import java.time.Instant;
import java.time.ZoneId;
import org.carrel.domain.session.HistoryQuery;

/// The time range that the `day` query parameter selects. Without the parameter, the range covers all time.
/// @param until the end of the range, exclusive
record DayFilter(Instant from, Instant until) {
    /// @param zone the time zone that determines day boundaries
    static DayFilter of(ApiCall apiCall, ZoneId zone) {
        return apiCall.day("day")
                .map(day -> new DayFilter(
                        day.atStartOfDay(zone).toInstant(),
                        day.plusDays(1).atStartOfDay(zone).toInstant()))
                .orElse(new DayFilter(Instant.EPOCH, HistoryQuery.LATEST));
    }
}
