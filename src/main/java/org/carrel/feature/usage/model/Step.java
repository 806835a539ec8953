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
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.carrel.feature.usage.api.UsageQuery;

/// Into what a report divides its time, as people there count it.
public enum Step {
    /// not at all
    NONE,
    HOUR,
    DAY,
    /// from Monday
    WEEK,
    MONTH;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Step> of(String word) {
        for (Step step : values()) if (step.word().equals(word)) return Optional.of(step);
        return Optional.empty();
    }

    /// @param first   day
    /// @param last    day, in it; not before the first
    /// @return for a `UsageQuery`; more than it takes when there are too many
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
        for (Instant edge = from; edge.isBefore(until) && isBounded(edges); edge = edge.plus(Duration.ofHours(1)))
            edges.add(edge);
        edges.add(until);
        return edges;
    }

    private static List<Instant> days(LocalDate from, LocalDate until, ZoneId zone, UnaryOperator<LocalDate> next) {
        List<Instant> edges = new ArrayList<>();
        for (LocalDate edge = from; edge.isBefore(until) && isBounded(edges); edge = next.apply(edge))
            edges.add(midnight(edge, zone));
        edges.add(midnight(until, zone));
        return edges;
    }

    private static boolean isBounded(List<Instant> edges) {
        return edges.size() <= UsageQuery.EDGES_MOST;
    }

    private static Instant midnight(LocalDate day, ZoneId zone) {
        return day.atStartOfDay(zone).toInstant();
    }
}
