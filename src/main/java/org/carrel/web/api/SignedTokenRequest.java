package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/signed-tokens`, with which a user authorizes a publishing client on the page that the
/// client opened.
/// @param digest the digest of the client's token; see `TokenRequest.digestOf`
/// @param publicKey the key that verifies the client's request signatures, in base64url
public record SignedTokenRequest(
        @Nullable String digest, @Nullable String publicKey) {}
