package org.carrel.feature.users;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user, as administrators see them.
/// @param from  `file`: named in the users file of this machine; `register`: added here; else the provider's word
/// @param state `active`, `invited` (has no password yet), `signed-out` (must sign in at the provider again) or
///              `disabled`
/// @param since was added, or signed in for the first time
/// @param seen  signed in last, to the hour
/// @param name  the real name, from a class list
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
