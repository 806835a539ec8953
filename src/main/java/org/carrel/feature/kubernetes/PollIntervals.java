package org.carrel.feature.kubernetes;

import java.time.Duration;

/// How often the engine asks the API server for what the watch does not report.
/// @param retry the first pause before a failed request is repeated, or before a waiting pod's events are read
/// @param relist how long the watch may deliver nothing before it is replaced
record PollIntervals(Duration retry, Duration relist) {
    static final PollIntervals DEFAULT = new PollIntervals(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final int MAX_BACKOFF_FACTOR = 15;
    private static final int RELISTS_PER_PRUNE_GUARD_RUN = 5;

    Duration pruneGuard() {
        return relist.multipliedBy(RELISTS_PER_PRUNE_GUARD_RUN);
    }

    /// @param attempt the number of earlier attempts
    Duration backoff(int attempt) {
        return retry.multipliedBy(Math.min(attempt + 1, MAX_BACKOFF_FACTOR));
    }
}
