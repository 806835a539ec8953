package org.carrel.auth;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.user.Claims;

/// Registers people as Carrel users after an identity provider has authenticated them. The methods block, so call them
/// only on virtual threads.
@FunctionalInterface
public interface Enrolments {
    /// Refuses everyone. Used when no identity provider is configured.
    Enrolments NONE = (claims, _) ->
            new Enrolled.Refused("sign-in with " + claims.subject().provider() + " is not configured");

    /// Registers or updates a user who has just authenticated. Users are matched by their subject, even if their
    /// name has changed. Returns after the change has been replicated, so that the next request can go to any node.
    /// @param refreshToken the refresh token for `SubjectLookup`, encrypted because it is stored on every gateway
    Enrolled enrol(Claims claims, Optional<String> refreshToken) throws IOException, InterruptedException;

    default Enrolled enrol(Claims claims) throws IOException, InterruptedException {
        return enrol(claims, Optional.empty());
    }

    sealed interface Enrolled {
        record Accepted(Account account) implements Enrolled {}

        /// @param code the key under which the portal's pages look up their text, or `refused` if no such text
        ///     exists
        /// @param reason a message that tells the user the reason and what to do
        record Refused(String code, String reason) implements Enrolled {
            public Refused(String reason) {
                this("refused", reason);
            }
        }
    }
}
