package org.carrel.web.rest;

import java.util.Optional;
import org.carrel.web.api.ConfirmationAnswer;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;

/// What only pages need, whose proof is a cookie: that a user who changes much has just proved again who they are.
public interface ConfirmationDesk {
    /// Whoever calls this has checked the password.
    /// @return empty when no browser asks
    Optional<ConfirmationAnswer> give(Request request);

    boolean holds(Request request, String given);

    /// The cookie of a sign-in with the new password, which ended the old one.
    Optional<Header> signInAnew(Request request, UserId user);
}
