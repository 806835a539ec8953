package org.carrel.feature.users;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user, as shown to administrators.
/// @param from the user's source: `file` for this node's users file, `register` for users who were added in Carrel, or
///     the identity provider's ID
/// @param state `active`, `invited` (has no password yet), `signed-out` (must sign in at the provider again) or
///     `disabled`
/// @param since when the user was added or first signed in
/// @param seen when the user last signed in or sent a request, accurate to one hour
/// @param name the real name, from a class list
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UserInfo(
        String user,
        List<String> groups,
        String from,
        String state,
        @Nullable Instant since,
        @Nullable Instant seen,
        @Nullable String name,
        @Nullable String email) {}
