package org.carrel.web.rest;

import java.util.Optional;
import org.carrel.base.http.Request;

/// Protects against cross-site request forgery. An unsafe request that is authenticated by a cookie must have the exact
/// `Origin` and carry a token in a header.
public interface CsrfCheck {
    /// Returns the reason for rejecting the request, or empty if the check passes or the type of credential needs
    /// no check.
    Optional<String> rejectionReason(Request request);

    /// Returns the CSRF token for the caller's pages, or an empty string if the type of credential needs no token.
    String tokenFor(Request request);
}
