package org.carrel.domain.quota;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.AppId;

/// The reason why a user may not start another session. The limit is personal, so the user must act instead of waiting
/// in the queue.
public sealed interface QuotaExceeded {
    /// Returns a message for the user that includes what to do next.
    String sentence();

    /// Returns the app to which the quota applies, or empty if it applies to all apps.
    Optional<AppId> app();

    /// @param limit a limit that applies only to this user
    record Sessions(Limit limit, int used) implements QuotaExceeded {
        @Override
        public Optional<AppId> app() {
            return limit.scope() instanceof LimitScope.OfUserInApp(var user, var app)
                    ? Optional.of(app)
                    : Optional.empty();
        }

        @Override
        public String sentence() {
            String ofApp = app().map(app -> " of " + app).orElse("");
            return (limit.max() == 1 ? "you can run 1 session" : "you can run " + limit.max() + " sessions") + ofApp
                    + " at a time and already have " + used
                    + "; stop a session, or ask an administrator to raise your quota";
        }
    }

    /// @param used the session time used this week
    /// @param resetsAt the start of the next week
    record Time(Budget budget, Duration used, Instant resetsAt) implements QuotaExceeded {
        @Override
        public Optional<AppId> app() {
            return budget.app();
        }

        @Override
        public String sentence() {
            return "you have used up your weekly time quota"
                    + app().map(app -> " for " + app).orElse("") + ": " + DurationFormat.format(used) + " of "
                    + DurationFormat.format(budget.weekly())
                    + "; wait until it resets on Monday, or ask an administrator for more time";
        }
    }
}
