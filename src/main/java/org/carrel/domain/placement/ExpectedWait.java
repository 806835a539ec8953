package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.DurationFormat;

/// How long somebody in the queue will probably wait, from how often places became free lately. As if they went on to
/// become free at that rate, each by chance: then of ten waits one is over before `soon`, five before `likely` and
/// nine before `late`. Classes that end together make it shorter, and nobody can know of them here.
public record ExpectedWait(Duration soon, Duration likely, Duration late) {
    /// With fewer, nobody knows.
    static final int ENDS_LEAST = 4;
    /// The latest count: what was hours ago tells little of now.
    static final int ENDS_MOST = 17;
    /// Older ones tell nothing.
    public static final Duration MEMORY = Duration.ofHours(6);

    private static final Duration MOST = Duration.ofDays(1);
    /// of the normal distribution: nine of ten are below
    private static final double NINE_OF_TEN = 1.2816;

    /// @param place in the queue; 1 is next
    /// @param ends  when places became free, in any order
    /// @return empty when too few did to tell
    public static Optional<ExpectedWait> of(int place, List<Instant> ends, Instant now) {
        List<Instant> latest = ends.stream()
                .filter(end -> end.isBefore(now) && end.isAfter(now.minus(MEMORY)))
                .sorted()
                .toList();
        latest = latest.subList(Math.max(0, latest.size() - ENDS_MOST), latest.size());
        if (latest.size() < ENDS_LEAST) return Optional.empty();
        // the first one begins the time in which the others are counted; the silence since the last belongs to it
        int counted = latest.size() - 1;
        double each = Duration.between(latest.getFirst(), now).toMillis() / (double) counted;
        ExpectedWait wait = new ExpectedWait(
                part(each * place, ratio(place, counted, -NINE_OF_TEN)),
                part(each * place, ratio(place, counted, 0)),
                part(each * place, ratio(place, counted, NINE_OF_TEN)));
        return wait.likely.compareTo(MOST) > 0 ? Optional.empty() : Optional.of(wait);
    }

    /// A part of a sentence.
    public String words() {
        return "probably about " + DurationFormat.words(likely) + ", and unlikely to be more than "
                + DurationFormat.words(late);
    }

    private static Duration part(double millis, double ratio) {
        return Duration.ofMillis(Math.round(millis * ratio));
    }

    /// The quantile of the ratio of two mean waits, of `place` and of `counted` ends: an F distribution. Both are
    /// counted by chance, so few ends make a wide answer. Source: E. Paulson, "An approximate normalization of the
    /// analysis of variance distribution", 1942.
    private static double ratio(int place, int counted, double normal) {
        double a = 1 / (9.0 * place);
        double b = 1 / (9.0 * counted);
        double root = Math.sqrt((1 - a) * (1 - a) * b + (1 - b) * (1 - b) * a - a * b * normal * normal);
        double cubeRoot = ((1 - a) * (1 - b) + normal * root) / ((1 - b) * (1 - b) - b * normal * normal);
        return Math.pow(Math.max(0, cubeRoot), 3);
    }
}
