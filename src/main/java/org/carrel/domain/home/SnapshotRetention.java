package org.carrel.domain.home;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Decides which snapshots of a home directory's replica are kept:
/// * all snapshots from the last two hours
/// * one per hour from the last day
/// * one per day from the last week
///
/// A snapshot's timestamp is the moment when a newer copy replaced it. The first snapshot of an hour or day thus shows
/// the files before that period's changes, and is the one that is kept.
public final class SnapshotRetention {
    private static final Duration KEEP_ALL = Duration.ofHours(2);
    /// The maximum number of snapshots that are kept within `KEEP_ALL`. The limit matters only if the replication
    /// interval is very short.
    private static final int MAX_RECENT = 60;

    private static final Duration KEEP_HOURLY = Duration.ofDays(1);
    private static final Duration KEEP_DAILY = Duration.ofDays(7);

    /// The number of newest snapshots that come before all others when space is short.
    private static final int NEWEST = 3;
    /// A home of any size may keep this many snapshots: the newest ones, eight daily ones and an hourly one.
    public static final int MIN_KEPT = 12;

    private SnapshotRetention() {}

    /// Returns the snapshots that exceed a number, least useful first. The most useful ones are the newest few,
    /// then the daily ones, then the hourly ones. Within each group, newer is more useful.
    public static List<Instant> surplus(Collection<Instant> snapshots, long maxCount, Instant now) {
        List<Instant> oldestFirst = snapshots.stream().sorted().toList();
        Set<Instant> ranked = new LinkedHashSet<>();
        oldestFirst.reversed().stream().limit(NEWEST).forEach(ranked::add);
        ranked.addAll(
                firstOfEach(ChronoUnit.DAYS, oldestFirst, now.minus(KEEP_DAILY)).reversed());
        ranked.addAll(firstOfEach(ChronoUnit.HOURS, oldestFirst, now.minus(KEEP_HOURLY))
                .reversed());
        ranked.addAll(oldestFirst.reversed());
        return ranked.stream().skip(Math.max(MIN_KEPT, maxCount)).toList().reversed();
    }

    public static List<Instant> expired(Collection<Instant> snapshots, Instant now) {
        List<Instant> oldestFirst = snapshots.stream().sorted().toList();
        Set<Instant> kept = new HashSet<>();
        oldestFirst.reversed().stream()
                .filter(snapshot -> snapshot.plus(KEEP_ALL).isAfter(now))
                .limit(MAX_RECENT)
                .forEach(kept::add);
        kept.addAll(firstOfEach(ChronoUnit.HOURS, oldestFirst, now.minus(KEEP_HOURLY)));
        kept.addAll(firstOfEach(ChronoUnit.DAYS, oldestFirst, now.minus(KEEP_DAILY)));
        return oldestFirst.stream().filter(snapshot -> !kept.contains(snapshot)).toList();
    }

    private static List<Instant> firstOfEach(ChronoUnit period, List<Instant> oldestFirst, Instant since) {
        Set<Instant> periods = new HashSet<>();
        return oldestFirst.stream()
                .filter(snapshot -> !snapshot.isBefore(since.truncatedTo(period)))
                .filter(snapshot -> periods.add(snapshot.truncatedTo(period)))
                .toList();
    }
}
