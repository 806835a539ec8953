package org.carrel.web.rest;

import java.time.Duration;
import org.carrel.base.http.Request;
import org.carrel.domain.user.Principal;

/// Verifies a user name and password. The check is deliberately slow, and attempts are rate-limited per user and client
/// address.
@FunctionalInterface
public interface PasswordChecker {
    /// @param request identifies the request and the client address
    Checked check(String user, String password, Request request) throws InterruptedException;

    sealed interface Checked {
        /// The password is correct.
        /// @param principal the user, with all of the user's permissions
        record Correct(Principal principal) implements Checked {}

        /// The password is correct, but cannot be used to sign in. It only confirms sensitive changes in a
        /// browser in which the user is already signed in.
        record ConfirmsOnly(Principal principal) implements Checked {}

        /// The user is unknown or the password is incorrect. The two cases are deliberately indistinguishable.
        record Incorrect() implements Checked {}

        /// The attempt was rejected because there were too many attempts.
        record Throttled(Duration retryAfter) implements Checked {}

        /// The password is correct, but signing in with it is not allowed.
        /// @param reason a message that tells the user what to do
        record Refused(String reason) implements Checked {}
    }
}
