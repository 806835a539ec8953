package org.carrel.feature.users.api;

import org.carrel.domain.user.UserId;

/// COMPAT(0.10.0): Knows the addresses that students have confirmed with their password in a course, which is how
/// 0.10.0 stores them.
@FunctionalInterface
public interface CourseConfirmations {
    /// Returns whether the user has confirmed the address since last changing the password.
    boolean include(UserId user, String address);
}
