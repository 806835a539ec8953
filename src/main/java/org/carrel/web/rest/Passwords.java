package org.carrel.web.rest;

import java.time.Duration;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.RequestHead;

/// Checks a name and a password. Slow on purpose; throttled for each user and address.
@FunctionalInterface
public interface Passwords {
    /// @param asked by which request, from which address
    Checked check(String user, String password, RequestHead asked) throws InterruptedException;

    sealed interface Checked {
        /// @param principal with everything the user may do
        record Right(Principal principal) implements Checked {}

        /// The password is correct, but is valid only in a browser in which this user is signed in.
        record ConfirmsOnly(Principal principal) implements Checked {}

        /// unknown user and wrong password: the same answer
        record Wrong() implements Checked {}

        /// too many attempts
        record Later(Duration retryAfter) implements Checked {}

        /// The password was right, and nobody may come in by it.
        /// @param why a sentence with the next step
        record Refused(String why) implements Checked {}
    }
}
