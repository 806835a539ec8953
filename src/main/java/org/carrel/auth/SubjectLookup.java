package org.carrel.auth;

import java.util.Optional;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.Subject;

/// Says what became of somebody who signed in by a provider. Blocks: virtual threads only.
@FunctionalInterface
public interface SubjectLookup {
    /// Asked every quarter of an hour while somebody may be signed in, has a session or a token.
    /// @param refreshToken as it was given last
    Status find(Subject subject, Optional<String> refreshToken) throws InterruptedException;

    sealed interface Status {
        /// @param refreshToken for the next time, sealed
        /// @param accessToken  for the user's sessions, where the settings want it
        record Active(Claims claims, Optional<String> refreshToken, Optional<AccessToken> accessToken)
                implements Status {
            public Active(Claims claims, Optional<String> refreshToken) {
                this(claims, refreshToken, Optional.empty());
            }
        }

        /// The provider lets them in no more.
        /// @param why for administrators
        record Disabled(String why) implements Status {}

        /// The provider no longer accepts the refresh token. Only a new sign-in can show that the account is open.
        /// @param why for administrators
        record SignInRequired(String why) implements Status {}

        /// The provider responded with an error that may be about this user or about the provider itself.
        /// @param why for administrators
        record Refused(String why) implements Status {}

        /// It answers, but tells nothing of this one until they sign in again: their sign-in there has ended.
        record Unknown() implements Status {}

        /// @param why for administrators
        record Unreachable(String why) implements Status {}
    }
}
