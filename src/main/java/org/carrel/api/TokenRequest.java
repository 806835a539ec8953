package org.carrel.api;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.carrel.base.Digests;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/tokens`, which is sent with Basic credentials.
/// @param scopes any of `use content publish admin metrics`, limited to the user's own scopes; defaults to `use`
/// @param expiresIn the token's lifetime in seconds, from 60 to 31,536,000; defaults to 86,400
/// @param digest the digest of a token that the client generated (see `digestOf`); if omitted, the response contains a
///     new token
public record TokenRequest(
        @Nullable List<String> scopes,
        @Nullable Long expiresIn,
        @Nullable String digest) {
    /// Returns the token's SHA-256 digest in base64url, which identifies the token without revealing it.
    public static String digestOf(String token) {
        byte[] digest = Digests.sha256().digest(token.getBytes(StandardCharsets.US_ASCII));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
    }
}
