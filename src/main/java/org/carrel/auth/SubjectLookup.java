package org.carrel.auth;

import java.util.Optional;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.Subject;

/// Looks up the current status of a user at an identity provider. The lookup blocks, so call it only on virtual
/// threads.
@FunctionalInterface
public interface SubjectLookup {
    /// Returns the user's status at the identity provider. Carrel calls this method every 15 minutes for each user
    /// who has a session, has a token, or may still be signed in.
    /// @param refreshToken the latest refresh token that the provider issued for this user
    Status find(Subject subject, Optional<String> refreshToken) throws InterruptedException;

    sealed interface Status {
        /// The account is active.
        /// @param refreshToken the encrypted refresh token for the next lookup
        /// @param accessToken the access token for the user's sessions, if the settings enable session tokens
        record Active(Claims claims, Optional<String> refreshToken, Optional<AccessToken> accessToken)
                implements Status {
            public Active(Claims claims, Optional<String> refreshToken) {
                this(claims, refreshToken, Optional.empty());
            }
        }

        /// The provider no longer allows the user to sign in.
        /// @param reason a message for administrators
        record Disabled(String reason) implements Status {}

        /// The provider no longer accepts the refresh token. Only a new sign-in can show that the account is
        /// active.
        /// @param reason a message for administrators
        record SignInRequired(String reason) implements Status {}

        /// The provider responded with an error that may concern either this user or the provider itself.
        /// @param reason a message for administrators
        record Refused(String reason) implements Status {}

        /// The provider is reachable, but the user's session at the provider has ended. The status is unknown
        /// until the user signs in again.
        record Unknown() implements Status {}

        /// The provider could not be queried.
        /// @param reason a message for administrators
        record Unreachable(String reason) implements Status {}
    }
}
