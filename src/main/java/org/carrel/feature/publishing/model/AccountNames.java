package org.carrel.feature.publishing.model;

import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// Translates between the account IDs that an app stores and the user names that people see.
public interface AccountNames {
    AccountId idOf(UserId name);

    /// Returns the user who has this account's rights, or empty if the account was removed and no user has them.
    Optional<UserId> nameOf(AccountId account);
}
