package org.carrel.auth.pam;

import java.util.List;
import java.util.Optional;

/// A request to the PAM helper process.
/// @param name the user name as entered
/// @param password the password, or empty to check only that the account is active
public record PamRequest(String name, Optional<String> password) {
    public List<String> fields() {
        return password.isPresent() ? List.of(name, password.get()) : List.of(name);
    }

    static PamRequest of(List<String> fields) {
        return new PamRequest(fields.getFirst(), fields.stream().skip(1).findFirst());
    }

    @Override
    public String toString() {
        return "PamRequest[" + name + "]";
    }
}
