package org.carrel.web.page;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.app.App;

/// Decides when opening an app automatically starts a new session because the existing session's node is unreachable.
/// For apps that keep files, the user must decide, because two processes could write the same files.
/// @param after how long the node must be unreachable; empty disables automatic failover
/// @param keepsFiles tests whether an app keeps files
public record SessionFailoverRule(Optional<Duration> after, Predicate<App> keepsFiles) {
    /// Returns the time of the automatic failover, or empty if there will be none.
    Optional<Instant> failoverTime(App app, Instant unreachableSince) {
        return after.filter(_ -> !keepsFiles.test(app)).map(unreachableSince::plus);
    }

    boolean isDue(App app, Instant unreachableSince) {
        return failoverTime(app, unreachableSince)
                .filter(Instant.now()::isAfter)
                .isPresent();
    }
}
