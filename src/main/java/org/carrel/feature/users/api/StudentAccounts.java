package org.carrel.feature.users.api;

import java.util.Optional;
import java.util.function.Function;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// The part of user administration that is open to lecturers (ADR 71).
public interface StudentAccounts {
    /// Returns the route that imports a class list into a course.
    /// @param course finds the call's course, and refuses a caller who may not manage it
    Route importRoute(String path, Function<ApiCall, StudentClass> course);

    /// Returns a link with which the student sets a first password. Returns empty unless the course created the
    /// account, nobody has used it, and it has no rights outside the course.
    Optional<String> firstPasswordLink(UserId student, StudentClass course, ApiCall call);

    boolean sendsMail();

    /// Returns the address from the class list, or empty if no password link can be sent to this user.
    Optional<String> listedAddress(UserId student);

    boolean hasResetAddress(UserId student);

    /// Sends a link for a new password to the student's confirmed address.
    /// @return the reason if no link was sent
    Optional<Message> mailPasswordLink(UserId student);
}
