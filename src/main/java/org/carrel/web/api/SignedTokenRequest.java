package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// `POST /api/v1/signed-tokens`: a user says yes to a publishing client, on the page that it has opened.
/// @param digest    of the client's token, see `TokenRequest.digestOf`
/// @param publicKey by which it signs its requests, in base64url
public record SignedTokenRequest(
        @Nullable String digest, @Nullable String publicKey) {}
