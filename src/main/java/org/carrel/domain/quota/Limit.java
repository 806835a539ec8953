package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

/// A limit on the number of concurrent sessions in a scope.
/// @param max the maximum number of concurrent sessions, at least 1
public record Limit(LimitScope scope, int max) {
    public Limit {
        require(max >= 1, "a session limit must be at least 1, not " + max);
    }

    /// Describes the sessions that this limit allows, as a phrase for use in a message.
    public String describe() {
        String all = max == 1 ? "the only session" : "all " + max + " sessions";
        return switch (scope) {
            case LimitScope.OfUser(var user) -> all + " allowed for your account";
            case LimitScope.OfUserInApp(var user, var app) -> all + " of " + app + " allowed for your account";
            case LimitScope.OfApp(var app) -> all + " allowed for the app " + app;
            case LimitScope.OfGroup(var group) -> all + " allowed for the group " + group;
        };
    }
}
