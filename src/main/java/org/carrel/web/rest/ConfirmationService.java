package org.carrel.web.rest;

import java.util.Optional;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.domain.user.UserId;
import org.carrel.web.api.ConfirmationAnswer;

/// Issues and verifies confirmations, which show that a user re-authenticated shortly before a sensitive change. Only
/// browsers, which authenticate with a cookie, need confirmations.
public interface ConfirmationService {
    /// Issues a confirmation. The caller must already have verified the password.
    /// @return empty if the request does not come from a browser
    Optional<ConfirmationAnswer> issue(Request request);

    boolean isValid(Request request, String confirmation);

    /// Returns a new sign-in cookie after a password change, which invalidates the previous cookie.
    Optional<Header> renewSignIn(Request request, UserId user);
}
