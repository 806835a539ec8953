package org.carrel.web.rest;

import java.util.Optional;
import org.carrel.api.ConfirmationAnswer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.domain.user.UserId;

/// Issues and verifies confirmations. A confirmation is a token that proves that the user has recently
/// re-authenticated. A browser, which authenticates with a cookie, needs a confirmation for sensitive changes. Other
/// clients do not.
public interface ConfirmationService {
    /// Issues a confirmation. The caller must already have verified the password.
    /// @return empty if the request does not come from a browser
    Optional<ConfirmationAnswer> issue(Request request);

    boolean isValid(Request request, String confirmation);

    /// Returns a new sign-in cookie. The browser needs one after a password change, because the change invalidates
    /// the old cookie.
    Optional<Header> renewSignIn(Request request, UserId user);
}
