package org.carrel.auth;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;

/// An identity provider to which the browser is redirected for sign-in. The methods block, so call them only on virtual
/// threads.
public interface RedirectProvider extends SubjectLookup, ProviderCheck {
    ProviderId id();

    /// Returns the label for the provider's sign-in button.
    String title();

    /// Returns the portal's public scheme, host and port. The URLs that are registered at the provider start with
    /// this origin.
    URI portal();

    /// Returns the URL to which the browser is redirected to sign in.
    /// @throws IOException if the provider does not respond or does not match the settings
    URI start(SignInAttempt attempt) throws IOException, InterruptedException;

    /// Completes a sign-in attempt when the browser returns from the provider.
    /// @param parameters the parameters of the callback request
    Verdict finish(SignInAttempt attempt, Map<String, String> parameters) throws InterruptedException;

    /// Returns the URL at which the browser signs out at the provider.
    /// @param hint the sign-out hint from `Authenticated`
    /// @param returnUrl the URL to which the provider redirects afterwards
    /// @return empty if the provider has no sign-out endpoint
    /// @throws IOException if the provider does not respond
    Optional<URI> signOut(String hint, URI returnUrl) throws IOException, InterruptedException;

    /// Verifies a back-channel logout token.
    /// @param logoutToken the token with which the provider reports a sign-out
    /// @return the ID of the provider's session that ended
    /// @throws IOException if the token is not a valid logout token of this provider, or cannot be verified
    String verifyLogoutToken(String logoutToken) throws IOException, InterruptedException;

    /// Reports that lookups are unavailable, because the provider returns user details only during the user's own
    /// sign-in.
    @Override
    default UserLookup lookUpUser(String name) {
        return new UserLookup.Unavailable("this identity provider returns user details only when the user signs in");
    }

    sealed interface Verdict {
        /// The provider has authenticated the user.
        /// @param session the provider's session ID, if it sends one
        /// @param hint identifies the user to the provider at sign-out; may be empty
        /// @param refreshToken the refresh token for `SubjectLookup`
        record Authenticated(Claims claims, Optional<String> session, String hint, Optional<String> refreshToken)
                implements Verdict {}

        /// The provider was asked to re-authenticate the user, but does not report whether it did.
        /// @param signIn present if the settings accept the sign-in itself as a confirmation
        record Unconfirmed(Optional<Authenticated> signIn) implements Verdict {
            /// Returns a description for the log that omits the tokens.
            @Override
            public String toString() {
                return "the ID token has no `auth_time` claim; see \"Confirm identity\" in docs/guide/sign-in.md";
            }
        }

        /// The account does not meet the `allow` setting.
        /// @param why the reason, for the log
        record NotAllowed(String why) implements Verdict {}

        /// The user canceled the sign-in, or the provider denied access.
        record Declined() implements Verdict {}

        /// The provider's response failed validation, or the settings are incorrect.
        /// @param why the reason, for the log
        record Refused(String why) implements Verdict {}

        /// Signed tokens cannot be validated, because the provider's clock differs too much from Carrel's
        /// clock.
        record ClocksDiffer(Instant theirs, Instant ours) implements Verdict {}

        /// @param why the reason, for the log
        record Unreachable(String why) implements Verdict {}
    }

    /// The maximum number of characters in a sign-out hint, which must fit into a cookie.
    int MAX_HINT_LENGTH = 3500;
}
