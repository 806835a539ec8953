package org.carrel.feature.courses.teaching;

import java.util.Optional;
import org.carrel.auth.Account;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.api.CourseConfirmations;
import org.carrel.feature.users.api.StudentAccounts;

/// Tracks the confirmations of class list addresses that are stored in enrollments. COMPAT(0.10.0): Version 0.10.0 and
/// the route `confirmAddress` store them there, whereas the portal now uses the account page (ADR 123).
record RecoveryAddresses(Rosters rosters, StudentAccounts accounts) implements CourseConfirmations {
    /// Returns the value that confirms the user's current address, or empty if no link can be sent to the user.
    Optional<String> stampOf(UserId user) {
        return accounts.listedAddress(user).flatMap(address -> stampOf(user, address));
    }

    private Optional<String> stampOf(UserId user, String address) {
        return rosters.directory().find(user).map(account -> Account.stampOf(account.stamp() + " " + address));
    }

    @Override
    public boolean include(UserId user, String address) {
        Optional<String> stamp = stampOf(user, address);
        return rosters.enrollmentsOf(user)
                .anyMatch(it -> stamp.equals(Optional.of(it.confirmation().value())));
    }

    /// Returns the address that the student has yet to confirm, if any.
    Optional<String> unconfirmed(UserId user, Enrollment enrollment) {
        return accounts.listedAddress(user)
                .filter(_ -> enrollment.is(CourseRole.STUDENT) && !accounts.hasResetAddress(user));
    }
}
