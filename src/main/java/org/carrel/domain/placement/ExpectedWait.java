package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.DurationFormat;

/// An estimate of how long a user will wait in the queue. `soon`, `likely` and `late` are the 10th, 50th and 90th
/// percentiles.
///
/// The estimate assumes that sessions keep ending randomly at their recent rate. If a whole class of students leaves at
/// once, the actual wait is shorter.
public record ExpectedWait(Duration soon, Duration likely, Duration late) {
    /// An estimate requires at least this many ended sessions.
    static final int MIN_SAMPLES = 4;
    /// An estimate uses at most this many of the most recently ended sessions. Older data says little about the
    /// current rate.
    static final int MAX_SAMPLES = 17;
    /// An estimate ignores sessions that ended longer ago than this.
    public static final Duration MAX_SAMPLE_AGE = Duration.ofHours(6);

    private static final Duration MAX_ESTIMATE = Duration.ofDays(1);
    /// The 90th percentile of the standard normal distribution.
    private static final double Z_90 = 1.2816;

    /// @param position the position in the queue, where 1 is next
    /// @param ends the times at which capacity became free, in any order
    /// @return the estimate, or empty if there is too little data
    public static Optional<ExpectedWait> of(int position, List<Instant> ends, Instant now) {
        List<Instant> latest = ends.stream()
                .filter(end -> end.isBefore(now) && end.isAfter(now.minus(MAX_SAMPLE_AGE)))
                .sorted()
                .toList();
        latest = latest.subList(Math.max(0, latest.size() - MAX_SAMPLES), latest.size());
        if (latest.size() < MIN_SAMPLES) return Optional.empty();
        // The observation period runs from the first session end until now, so the first end itself is not counted.
        int counted = latest.size() - 1;
        double meanIntervalMillis = Duration.between(latest.getFirst(), now).toMillis() / (double) counted;
        ExpectedWait wait = new ExpectedWait(
                scale(meanIntervalMillis * position, ratio(position, counted, -Z_90)),
                scale(meanIntervalMillis * position, ratio(position, counted, 0)),
                scale(meanIntervalMillis * position, ratio(position, counted, Z_90)));
        return wait.likely.compareTo(MAX_ESTIMATE) > 0 ? Optional.empty() : Optional.of(wait);
    }

    /// Returns the estimate as a phrase for use in a sentence.
    public String describe() {
        return "probably about " + DurationFormat.format(likely) + ", and unlikely to be more than "
                + DurationFormat.format(late);
    }

    private static Duration scale(double millis, double ratio) {
        return Duration.ofMillis(Math.round(millis * ratio));
    }

    /// Returns a quantile of the ratio between the future and the observed mean time between session ends. The
    /// ratio follows an F distribution. Both means are random, so few samples give a wide range.
    ///
    /// Source: E. Paulson, "An approximate normalization of the analysis of variance distribution", 1942.
    /// @param position how many more sessions must end
    /// @param counted how many session ends were observed
    /// @param normal the same quantile of the standard normal distribution
    private static double ratio(int position, int counted, double normal) {
        double a = 1 / (9.0 * position);
        double b = 1 / (9.0 * counted);
        double root = Math.sqrt((1 - a) * (1 - a) * b + (1 - b) * (1 - b) * a - a * b * normal * normal);
        double cubeRoot = ((1 - a) * (1 - b) + normal * root) / ((1 - b) * (1 - b) - b * normal * normal);
        return Math.pow(Math.max(0, cubeRoot), 3);
    }
}
