package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.util.Optional;

/// The identity that Carrel uses to sign a user in to a session's server, if that server requires credentials. The
/// identity is fixed when the session starts. Later changes to the app do not affect it.
/// @param account the system account
/// @param key the path of the key file from which the credential is created, or empty to use the session's own secret
public record SignOn(String account, Optional<String> key) {
    public SignOn {
        require(!account.isBlank() && account.length() <= 256, "an account name must have 1 to 256 characters");
    }
}
