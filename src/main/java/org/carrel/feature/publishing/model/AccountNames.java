package org.carrel.feature.publishing.model;

import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// Translates between the account IDs that an app stores and the user names that people see.
public interface AccountNames {
    AccountId idOf(UserId name);

    /// Returns the name of the user who now holds this account's rights. Returns empty if the account was removed
    /// and nobody took over its rights.
    Optional<UserId> nameOf(AccountId account);
}
