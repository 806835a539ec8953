package org.carrel.feature.usage.model;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.carrel.feature.usage.api.UsageQuery;

/// The length of the intervals into which a usage report is divided, in local time.
public enum ReportInterval {
    /// The report has a single interval.
    NONE,
    HOUR,
    DAY,
    /// Weeks start on Monday.
    WEEK,
    MONTH;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the interval boundaries for a `UsageQuery`. If there are too many intervals, the list stops just
    /// above `UsageQuery.MAX_EDGES` entries, so that the caller can still detect the excess.
    /// @param first the first day
    /// @param last the last day, inclusive; must not be before `first`
    public List<Instant> edges(LocalDate first, LocalDate last, ZoneId zone) {
        LocalDate end = last.plusDays(1);
        return switch (this) {
            case NONE -> List.of(midnight(first, zone), midnight(end, zone));
            case HOUR -> hours(midnight(first, zone), midnight(end, zone));
            case DAY -> days(first, end, zone, day -> day.plusDays(1));
            case WEEK -> days(first, end, zone, day -> day.with(TemporalAdjusters.next(DayOfWeek.MONDAY)));
            case MONTH -> days(first, end, zone, day -> day.with(TemporalAdjusters.firstDayOfNextMonth()));
        };
    }

    private static List<Instant> hours(Instant from, Instant until) {
        List<Instant> edges = new ArrayList<>();
        for (Instant edge = from; edge.isBefore(until) && isWithinLimit(edges); edge = edge.plus(Duration.ofHours(1)))
            edges.add(edge);
        edges.add(until);
        return edges;
    }

    private static List<Instant> days(LocalDate from, LocalDate until, ZoneId zone, UnaryOperator<LocalDate> next) {
        List<Instant> edges = new ArrayList<>();
        for (LocalDate edge = from; edge.isBefore(until) && isWithinLimit(edges); edge = next.apply(edge))
            edges.add(midnight(edge, zone));
        edges.add(midnight(until, zone));
        return edges;
    }

    private static boolean isWithinLimit(List<Instant> edges) {
        return edges.size() <= UsageQuery.MAX_EDGES;
    }

    private static Instant midnight(LocalDate day, ZoneId zone) {
        return day.atStartOfDay(zone).toInstant();
    }
}
