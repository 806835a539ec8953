package org.carrel.feature.homes.model;

import java.time.Duration;
import org.carrel.domain.home.HomeContents;

/// Estimates how long a move takes. The rates are cautious figures for an SSD and a gigabit network.
public final class MoveTime {
    private static final Duration OVERHEAD = Duration.ofSeconds(1);
    private static final long COMPARED_BYTES_PER_SECOND = 250L << 20;
    private static final long COMPARED_ENTRIES_PER_SECOND = 12_000;
    private static final long SENT_BYTES_PER_SECOND = 40L << 20;
    private static final long SENT_ENTRIES_PER_SECOND = 3000;

    /// The part of the progress that time alone can fill, because the replica may lack large files.
    private static final double MAX_TIME_SHARE = 0.4;

    private MoveTime() {}

    /// @param hasReplica whether the destination has a replica, so that most files are compared instead of sent
    public static Duration of(HomeContents home, boolean hasReplica) {
        double seconds = hasReplica
                ? (double) home.bytes() / COMPARED_BYTES_PER_SECOND
                        + (double) home.entries() / COMPARED_ENTRIES_PER_SECOND
                : (double) home.bytes() / SENT_BYTES_PER_SECOND + (double) home.entries() / SENT_ENTRIES_PER_SECOND;
        return OVERHEAD.plusMillis(Math.round(seconds * 1000));
    }

    /// Returns the progress of a move, from 0 to 99. The bytes say little if only the difference is sent, so the
    /// time fills the first part, ever more slowly. The bytes fill the rest, so the result never decreases.
    public static int percent(HomeContents home, boolean hasReplica, long sentBytes, Duration elapsed) {
        double bySize = (double) sentBytes / Math.max(1, home.bytes());
        double byTime = 1
                - Math.pow(
                        0.25, (double) elapsed.toMillis() / of(home, hasReplica).toMillis());
        double timeShare = hasReplica ? MAX_TIME_SHARE * byTime : 0;
        return Math.clamp(Math.round(100 * (timeShare + (1 - timeShare) * bySize)), 0, 99);
    }
}
