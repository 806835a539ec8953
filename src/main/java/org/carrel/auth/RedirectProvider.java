package org.carrel.auth;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;

/// A provider to which the browser goes to sign in, and from which it comes back. Blocks: virtual threads only.
public interface RedirectProvider extends SubjectLookup, ProviderCheck {
    ProviderId id();

    /// what its button says
    String title();

    /// The portal, as browsers reach it: scheme, host and port. What is registered at the provider lies below.
    URI portal();

    /// Where the browser goes.
    /// @throws IOException when the provider doesn't answer, or isn't what the settings say
    URI begin(SignInAttempt attempt) throws IOException, InterruptedException;

    /// @param parameters with which the browser came back
    Verdict finish(SignInAttempt attempt, Map<String, String> parameters) throws InterruptedException;

    /// Where the browser ends its sign-in at the provider, too.
    /// @param hint of `Vouched`
    /// @param back where the provider sends the browser then
    /// @return empty when the provider has no such place
    /// @throws IOException when the provider doesn't answer
    Optional<URI> signOut(String hint, URI back) throws IOException, InterruptedException;

    /// @param logoutToken by which the provider says itself that somebody signed out there
    /// @return the session at the provider that ended
    /// @throws IOException when it is no such token of this provider, or can't be checked
    String endedSession(String logoutToken) throws IOException, InterruptedException;

    /// Only people themselves can ask it.
    @Override
    default Told tell(String name) {
        return new Told.Untold("this identity provider returns user details only when the user signs in");
    }

    sealed interface Verdict {
        /// @param session the provider's own name of this sign-in, when it tells one
        /// @param hint    by it the provider knows at the sign-out who it is; may be empty
        /// @param refreshToken for `SubjectLookup`
        record Vouched(Claims claims, Optional<String> session, String hint, Optional<String> refreshToken)
                implements Verdict {}

        /// The provider was asked to re-authenticate the user, but does not report whether it did.
        /// @param signIn present if the settings accept the sign-in itself as a confirmation
        record Unconfirmed(Optional<Vouched> signIn) implements Verdict {
            /// For the log, without the tokens.
            @Override
            public String toString() {
                return "the ID token has no `auth_time` claim; see \"Confirm identity\" in docs/guide/sign-in.md";
            }
        }

        /// The account does not meet the `allow` setting.
        /// @param why for the log
        record NotAllowed(String why) implements Verdict {}

        /// The user turned back there, or may not come here.
        record Declined() implements Verdict {}

        /// What came isn't to be believed, or the settings are wrong.
        /// @param why for the log
        record Refused(String why) implements Verdict {}

        /// Nothing that is signed can be believed then.
        record ClocksDiffer(Instant theirs, Instant ours) implements Verdict {}

        /// @param why for the log
        record Unreachable(String why) implements Verdict {}
    }

    /// characters of a hint, which must fit into a cookie
    int HINT_MOST = 3500;
}
