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

    /// A right can be granted to a name that nobody has had yet. That entry is listed too, so that it can be removed.
    @Override
    public Optional<UserId> nameOf(AccountId account) {
        return accounts.nameOf(account)
                .or(() -> Optional.of(account.originalName())
                        .filter(name -> !accounts.isRemoved(account)
                                && accounts.idOf(name).equals(account)));
    }
}
