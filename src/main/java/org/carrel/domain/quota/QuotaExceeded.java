package org.carrel.domain.quota;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.AppId;
import org.carrel.domain.text.Message;

/// The reason why a user may not start another session. The limit is personal, so the user must act instead of waiting
/// in the queue.
public sealed interface QuotaExceeded {
    /// Returns a message for the user that includes what to do next.
    Message message();

    default String sentence() {
        return message().text();
    }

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
        public Message message() {
            if (app().isEmpty())
                return limit.max() == 1
                        ? Message.of(
                                "quota.one-session",
                                "you can run 1 session at a time and already have {used}; stop a session, or"
                                        + " ask an administrator to raise your quota",
                                used)
                        : Message.of(
                                "quota.sessions",
                                "you can run {count} sessions at a time and already have {used}; stop a"
                                        + " session, or ask an administrator to raise your quota",
                                limit.max(),
                                used);
            return limit.max() == 1
                    ? Message.of(
                            "quota.one-app-session",
                            "you can run 1 session of {app} at a time and already have {used}; stop a"
                                    + " session, or ask an administrator to raise your quota",
                            app().get(),
                            used)
                    : Message.of(
                            "quota.app-sessions",
                            "you can run {count} sessions of {app} at a time and already have {used}; stop"
                                    + " a session, or ask an administrator to raise your quota",
                            limit.max(),
                            app().get(),
                            used);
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
        public Message message() {
            Message time = DurationFormat.message(used);
            Message max = DurationFormat.message(budget.weekly());
            return app().isEmpty()
                    ? Message.of(
                            "quota.time",
                            "you have used up your weekly time quota: {time} of {max}; wait until it"
                                    + " resets on Monday, or ask an administrator for more time",
                            time,
                            max)
                    : Message.of(
                            "quota.app-time",
                            "you have used up your weekly time quota for {app}: {time} of {max}; wait"
                                    + " until it resets on Monday, or ask an administrator for more time",
                            app().get(),
                            time,
                            max);
        }
    }
}
