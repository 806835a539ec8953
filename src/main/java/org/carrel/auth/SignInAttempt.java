package org.carrel.auth;

import java.net.URI;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.user.ProviderId;

/// A sign-in that is in progress at an identity provider. Each attempt is stored in its own signed cookie, so any
/// gateway can finish it and concurrent sign-ins in two tabs do not interfere.
/// @param state identifies the attempt when the browser returns
/// @param nonce the value that the provider must include in the ID token
/// @param verifier the PKCE code verifier (RFC 7636)
/// @param forceReauthentication whether the provider must authenticate a user who is already signed in at the provider
/// @param callback the URL to which the provider redirects the browser
/// @param next the path to open after the sign-in
public record SignInAttempt(
        ProviderId provider,
        String state,
        String nonce,
        String verifier,
        Instant startedAt,
        boolean forceReauthentication,
        URI callback,
        String next) {
    /// A longer redirect path is replaced by `/`, because a cookie is limited to 4,096 characters.
    private static final int MAX_NEXT_PATH_LENGTH = 1500;

    static SignInAttempt start(
            ProviderId provider, URI callback, boolean forceReauthentication, String next, Instant now) {
        return new SignInAttempt(
                provider,
                Secrets.random(),
                Secrets.random(),
                Secrets.random(),
                now,
                forceReauthentication,
                callback,
                next.length() > MAX_NEXT_PATH_LENGTH ? "/" : SafePath.orRoot(next));
    }

    /// Joins the fields with spaces, which no field contains.
    String text() {
        return String.join(
                " ",
                provider.value(),
                state,
                nonce,
                verifier,
                Long.toString(startedAt.getEpochSecond()),
                Boolean.toString(forceReauthentication),
                callback.toString(),
                next);
    }

    /// Parses the output of `text()`.
    /// @return empty if another Carrel version wrote the text in a different format
    static Optional<SignInAttempt> parse(String text) {
        String[] parts = text.split(" ", -1);
        if (parts.length != 8) return Optional.empty();
        try {
            return Optional.of(new SignInAttempt(
                    new ProviderId(parts[0]),
                    parts[1],
                    parts[2],
                    parts[3],
                    Instant.ofEpochSecond(Long.parseLong(parts[4])),
                    Boolean.parseBoolean(parts[5]),
                    URI.create(parts[6]),
                    parts[7]));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
