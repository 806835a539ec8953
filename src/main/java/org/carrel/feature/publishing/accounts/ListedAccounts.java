package org.carrel.feature.publishing.accounts;

import java.util.Optional;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AccountNames;

/// Resolves the names under which accounts are listed as owners and viewers of published apps.
public record ListedAccounts(Accounts accounts) implements AccountNames {
    @Override
    public AccountId idOf(UserId name) {
        return accounts.idOf(name);
    }

    /// Returns the account's user name, even if no user has had that name yet. Owners can grant a right to such a
    /// name in advance, and they must see the entry to remove it.
    @Override
    public Optional<UserId> nameOf(AccountId account) {
        return accounts.nameOf(account)
                .or(() -> Optional.of(account.originalName())
                        .filter(name -> !accounts.isRemoved(account)
                                && accounts.idOf(name).equals(account)));
    }

    @Override
    public Optional<UserId> ownerOf(AccountId account) {
        return accounts.ownerOf(account).or(() -> nameOf(account));
    }
}
