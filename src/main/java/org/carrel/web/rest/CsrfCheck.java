package org.carrel.web.rest;

import java.util.Optional;
import org.carrel.base.http.Request;
import org.carrel.domain.text.Message;

/// Protects against cross-site request forgery. The check applies to requests that use an unsafe method, such as POST,
/// and authenticate with a cookie. Their `Origin` header must match the portal exactly, and a second header must
/// contain the CSRF token.
public interface CsrfCheck {
    /// Returns the reason for rejecting the request, or empty if the check passes or the type of credential needs
    /// no check.
    Optional<Message> rejectionReason(Request request);

    /// Returns the CSRF token for the caller's pages, or an empty string if the type of credential needs no token.
    String tokenFor(Request request);
}
