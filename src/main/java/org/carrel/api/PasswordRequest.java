package org.carrel.api;

import java.util.Objects;

/// A request to set a new password.
/// @param password the new password; a missing password is treated as empty and is rejected
public record PasswordRequest(String password) {
    public PasswordRequest {
        password = Objects.requireNonNullElse(password, "");
    }
}
