package org.carrel.web.rest;

import java.time.Instant;
import java.time.ZoneId;
import org.carrel.domain.session.HistoryQuery;

/// The time that the parameter `day` means; all time where there is none.
/// @param until not included
record AskedDay(Instant from, Instant until) {
    /// @param zone in which days begin
    static AskedDay of(ApiCall apiCall, ZoneId zone) {
        return apiCall.day("day")
                .map(day -> new AskedDay(
                        day.atStartOfDay(zone).toInstant(),
                        day.plusDays(1).atStartOfDay(zone).toInstant()))
                .orElse(new AskedDay(Instant.EPOCH, HistoryQuery.LATEST));
    }
}
