package org.carrel.web.api;

import java.util.Objects;

/// A new password.
/// @param password when left out it is as one that is empty, which is refused
public record PasswordRequest(String password) {
    public PasswordRequest {
        password = Objects.requireNonNullElse(password, "");
    }
}
