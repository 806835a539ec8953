package org.carrel.web.rest;

import java.io.IOException;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestHead;

/// Ends what browsers may do as a user. Tokens and sessions stay.
@FunctionalInterface
public interface SignOuts {
    /// @param asked by a browser that stays signed in, where it is this user's
    /// @throws IOException when it can't be written down
    void everywhere(UserId user, RequestHead asked) throws IOException;
}
