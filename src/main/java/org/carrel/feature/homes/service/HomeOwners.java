package org.carrel.feature.homes.service;

import java.util.Optional;
import org.carrel.feature.homes.model.CopyFate.Ownership;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.auth.identity.Accounts;

/// Relates the names in homes' paths to the accounts in their labels.
record HomeOwners(Accounts accounts) {
    /// Empty for owners without a lasting home.
    Optional<AccountId> current(Owner user) {
        return accounts.ofHome(user);
    }

    Ownership of(Owner user, Optional<AccountId> labeled) {
        if (!(user instanceof UserId name)) return Ownership.CURRENT;
        if (labeled.isEmpty()) return Ownership.TO_BE_UPDATED;
        AccountId account = labeled.get();
        boolean isCurrent = account.equals(accounts.idOf(name));
        if (accounts.owns(name, account)) return isCurrent ? Ownership.CURRENT : Ownership.TO_BE_UPDATED;
        if (accounts.isRemoved(account) || accounts.nameOf(account).isPresent()) return Ownership.GONE;
        return isCurrent ? Ownership.CURRENT : Ownership.UNKNOWN;
    }

    /// Whether the user with this name may have these files.
    boolean owns(Owner user, HomeLabel label) {
        Ownership ownership = of(user, label.account());
        return ownership == Ownership.CURRENT || ownership == Ownership.TO_BE_UPDATED;
    }

    /// The user to whom a held copy must be returned, if there is one.
    Optional<Owner> heirOf(StoredCopy held) {
        if (held.user().hasLastingHome() && owns(held.user(), held.label())) return Optional.of(held.user());
        return held.label().account().flatMap(accounts::nameOf);
    }
}
