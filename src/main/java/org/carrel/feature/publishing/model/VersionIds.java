package org.carrel.feature.publishing.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Chooses the IDs of versions. An ID has nine digits, so it fits in an R integer. It never ends in 0, because R might
/// then print it as 1e+08.
///
/// IDs increase, because pins for Python reads the version with the highest ID. They also grow with time, so that a
/// restored backup does not repeat the IDs that clients have cached. They start again after about 15 years.
public final class VersionIds {
    private static final int MIN_PREFIX = 1_000_000;
    private static final int PREFIXES = 9_000_000;
    private static final int SUFFIXES = 90;

    private VersionIds() {}

    /// @param node this node's position among the cluster's nodes. It becomes the last two digits, because gateways
    ///     accept uploads concurrently
    public static int next(VersionHistory history, Instant now, int node, RandomGenerator random) {
        int suffix = node % SUFFIXES / 9 * 10 + node % 9 + 1;
        long offset = highest(history)
                .map(newest -> newest.id() / 100
                        - MIN_PREFIX
                        + 1
                        + Math.max(0, Duration.between(newest.at(), now).toMinutes()))
                .orElseGet(() -> random.nextLong(MIN_PREFIX));
        while (true) {
            int id = (MIN_PREFIX + Math.floorMod(offset++, PREFIXES)) * 100 + suffix;
            if (history.version(id).isEmpty()) return id;
        }
    }

    /// After a partition, the highest ID need not belong to the highest number. COMPAT(0.10.0): An ID that is far ahead
    /// dates from before the IDs started again, or is a random ID of Carrel 0.10.0.
    private static Optional<AppVersion> highest(VersionHistory history) {
        return history.versions().stream()
                .filter(it -> (it.id() - history.versions().getFirst().id()) / 100 < MIN_PREFIX)
                .max(Comparator.comparingInt(AppVersion::id));
    }
}
