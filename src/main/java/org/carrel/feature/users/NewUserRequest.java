package org.carrel.feature.users;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/users`.
/// @param user the user name; a missing name is treated as empty, which is invalid
/// @param password the password; if omitted, the user sets a password through a link
public record NewUserRequest(
        String user,
        @Nullable List<String> groups,
        @Nullable String password) {
    public NewUserRequest {
        user = Objects.requireNonNullElse(user, "");
    }
}
