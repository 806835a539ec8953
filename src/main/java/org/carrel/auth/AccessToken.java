package org.carrel.auth;

import java.time.Duration;

/// An OAuth bearer token with which programs call external services on a user's behalf (RFC 6750).
/// @param text the token, of 1 to `MAX_LENGTH` characters
/// @param life how long the token is valid after it was issued
public record AccessToken(String text, Duration life) {
    /// The limit is large enough for providers that put hundreds of groups into a token.
    public static final int MAX_LENGTH = 32_768;

    /// Returns the age at which a new token should be requested.
    public Duration renewAfter() {
        return life.dividedBy(2);
    }

    /// Omits the token itself, because the result may be logged.
    @Override
    public String toString() {
        return "an access token for " + life;
    }
}
