package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

import org.carrel.domain.text.Message;

/// A limit on the number of concurrent sessions in a scope.
/// @param max the maximum number of concurrent sessions, at least 1
public record Limit(LimitScope scope, int max) {
    public Limit {
        require(max >= 1, "a session limit must be at least 1, not " + max);
    }

    /// Describes the sessions that this limit allows, as a phrase for use in a message.
    public Message describe() {

        return switch (scope) {
            case LimitScope.OfUser(var user) ->
                max == 1
                        ? Message.of("limit.user-one", "the only session allowed for your account")
                        : Message.of("limit.user", "all {count} sessions allowed for your account", max);
            case LimitScope.OfUserInApp(var user, var app) ->
                max == 1
                        ? Message.of("limit.user-app-one", "the only session of {app} allowed for your account", app)
                        : Message.of(
                                "limit.user-app", "all {count} sessions of {app} allowed for your account", max, app);
            case LimitScope.OfApp(var app) ->
                max == 1
                        ? Message.of("limit.app-one", "the only session allowed for the app {app}", app)
                        : Message.of("limit.app", "all {count} sessions allowed for the app {app}", max, app);
            case LimitScope.OfGroup(var group) ->
                max == 1
                        ? Message.of("limit.group-one", "the only session allowed for the group {group}", group)
                        : Message.of("limit.group", "all {count} sessions allowed for the group {group}", max, group);
        };
    }
}
