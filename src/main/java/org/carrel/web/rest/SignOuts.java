package org.carrel.web.rest;

import java.io.IOException;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.UserId;

/// Signs a user out of all browsers. Tokens and app sessions are not affected.
@FunctionalInterface
public interface SignOuts {
    /// @param request the current request; if it comes from this user's browser, that browser stays signed in
    /// @throws IOException if the sign-out cannot be stored
    void signOutEverywhere(UserId user, RequestHead request) throws IOException;
}
