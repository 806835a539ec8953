package org.carrel.gateway.context;

import java.util.Optional;

/// The responses with which this server shows a certificate authority that it controls its host names (RFC 8555,
/// section 8.3). The gateway serves them without sign-in, and without redirecting to HTTPS.
@FunctionalInterface
public interface HttpChallenges {
    String PATH_PREFIX = "/.well-known/acme-challenge/";

    HttpChallenges NONE = _ -> Optional.empty();

    /// Returns the response to a pending challenge. This method runs on an event loop and must not block.
    /// @param token the rest of the request's path, which any client can choose
    Optional<String> response(String token);
}
