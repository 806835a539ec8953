package org.carrel.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/signed-tokens`, which authorizes a publishing client. The client opens a portal page, and
/// that page sends this request when the user approves.
/// @param digest the digest of the client's token; see `TokenRequest.digestOf`
/// @param publicKey the key that verifies the client's request signatures, in base64url
public record SignedTokenRequest(
        @Nullable String digest, @Nullable String publicKey) {}
