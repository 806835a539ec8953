package org.carrel.domain.access;

import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// The current status of a session's owner or participant, as far as this node knows.
public sealed interface UserStatus {
    record Active(Set<String> groups) implements UserStatus {
        public Active {
            groups = Set.copyOf(groups);
        }
    }

    record Disabled() implements UserStatus {}

    /// The user has no access until the next sign-in at the identity provider, usually because a token has expired.
    record SignedOut() implements UserStatus {}

    /// The account was removed, or the name now belongs to a different account.
    record FormerAccount() implements UserStatus {}

    /// This node has no record of the user, for example because its users file is out of date.
    record Unknown() implements UserStatus {}

    /// The user has just disappeared from the users file, which may still be being written.
    record Missing() implements UserStatus {}

    @FunctionalInterface
    interface Lookup {
        /// @param account the account that was recorded with the name; empty if none was
        UserStatus of(UserId name, Optional<AccountId> account);
    }
}
