package org.carrel.feature.users;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/users`.
/// @param user     when left out it is as an empty one, which nobody can have
/// @param password when left out, the user chooses one by a link
public record NewUserRequest(
        String user,
        @Nullable List<String> groups,
        @Nullable String password) {
    public NewUserRequest {
        user = Objects.requireNonNullElse(user, "");
    }
}
