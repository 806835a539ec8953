package org.carrel.domain.quota;

import java.util.Optional;
import java.util.function.Function;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.user.Owner;

/// The set of sessions to which a limit applies.
public sealed interface LimitScope {
    /// One user's sessions of all apps.
    record OfUser(Owner user) implements LimitScope {}

    record OfUserInApp(Owner user, AppId app) implements LimitScope {}

    /// All users' sessions of one app.
    record OfApp(AppId app) implements LimitScope {}

    /// The sessions of all members of a group.
    record OfGroup(String group) implements LimitScope {}

    /// @param groups maps a user to the group against which the user's sessions count
    default boolean includes(SessionKey key, Function<Owner, Optional<String>> groups) {
        return switch (this) {
            case OfUser(var user) -> key.owner().equals(user);
            case OfUserInApp(var user, var app) ->
                key.owner().equals(user) && key.app().equals(app);
            case OfApp(var app) -> key.app().equals(app);
            case OfGroup(var group) -> groups.apply(key.owner()).equals(Optional.of(group));
        };
    }

    /// Returns whether a sleeping session counts toward this limit. A user's own limit always counts it, because
    /// waking is never refused. An app's limit may stand for licenses, so it counts the session for as long as
    /// without sleep.
    default boolean counts(Sleep sleep) {
        return switch (this) {
            case OfUser _, OfUserInApp _ -> true;
            case OfApp _ -> !sleep.isExpendable();
            case OfGroup _ -> false;
        };
    }

    /// Returns whether the scope covers only one user's sessions. Such a user can get below the limit by stopping a
    /// session.
    default boolean isOneUsers() {
        return this instanceof OfUser || this instanceof OfUserInApp;
    }
}
