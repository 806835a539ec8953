package org.carrel.feature.publishing.model;

import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// Translates between the account IDs that an app stores and the user names that people see.
public interface AccountNames {
    AccountId idOf(UserId name);

    /// Returns the name of the user who holds what was shared with this account, or empty if it was removed.
    Optional<UserId> nameOf(AccountId account);

    /// Like [#nameOf], but after a hand-over returns the recipient.
    Optional<UserId> ownerOf(AccountId account);
}
