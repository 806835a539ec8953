package org.carrel.feature.publishing.model;

import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// Translates between the account IDs that an app stores and the user names that people see.
public interface AccountNames {
    AccountId idOf(UserId name);

    /// @return empty if nobody has this account's rights, because the account was removed
    Optional<UserId> nameOf(AccountId account);
}
