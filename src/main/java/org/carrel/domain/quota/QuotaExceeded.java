package org.carrel.domain.quota;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.AppId;

/// Why a user may not have one more session. Waiting in the queue doesn't help: it is the user's own to do something.
public sealed interface QuotaExceeded {
    /// with the next step, for people
    String sentence();

    /// Sessions of which app count; empty: of all.
    Optional<AppId> app();

    /// @param limit one that counts this user alone
    record Sessions(Limit limit, int used) implements QuotaExceeded {
        @Override
        public Optional<AppId> app() {
            return limit.counted() instanceof LimitScope.OfUserInApp(var user, var app)
                    ? Optional.of(app)
                    : Optional.empty();
        }

        @Override
        public String sentence() {
            String ofApp = app().map(app -> " of " + app).orElse("");
            return (limit.most() == 1 ? "you can run 1 session" : "you can run " + limit.most() + " sessions") + ofApp
                    + " at a time and already have " + used
                    + "; stop a session, or ask an administrator to raise your quota";
        }
    }

    /// @param used  this week
    /// @param again when the next week begins
    record Time(Budget budget, Duration used, Instant again) implements QuotaExceeded {
        @Override
        public Optional<AppId> app() {
            return budget.app();
        }

        @Override
        public String sentence() {
            return "you have used up your weekly time quota"
                    + app().map(app -> " for " + app).orElse("") + ": " + DurationFormat.words(used) + " of "
                    + DurationFormat.words(budget.weekly())
                    + "; wait until it resets on Monday, or ask an administrator for more time";
        }
    }
}
