package org.carrel.web.page;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.app.App;

/// Decides when Carrel replaces a session whose node is unreachable. If the user opens the app after that time, a new
/// session starts automatically.
///
/// If the app keeps files, the user must always decide, because the old and the new session could write to the same
/// files.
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
