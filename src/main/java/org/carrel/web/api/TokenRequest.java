package org.carrel.web.api;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/tokens`, with Basic credentials.
/// @param scopes    of `use publish admin metrics`; `use` when left out, never more than the user has
/// @param expiresIn seconds, 60 to 31,536,000; 86,400 when left out
/// @param digest    of a token that a program has made itself, see `digestOf`; left out: the answer has a new one
public record TokenRequest(
        @Nullable List<String> scopes,
        @Nullable Long expiresIn,
        @Nullable String digest) {
    /// SHA-256 in base64url, by which a token is known without being told.
    public static String digestOf(String token) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.US_ASCII));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every Java has SHA-256
        }
    }
}
