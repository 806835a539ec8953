package org.carrel.feature.homes.service;

import java.io.IOException;
import java.util.Optional;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.StoredCopyDecision.Ownership;

/// Determines who owns a home directory, by comparing the user name in its path with the account in its label.
record HomeOwners(Accounts accounts) {
    /// Returns the account that currently has this user name. Returns empty for an owner without a persistent home
    /// directory.
    Optional<AccountId> current(Owner user) {
        return accounts.ofHome(user);
    }

    /// Returns the account for the new label of files that go to `user`. The name may have passed to a newcomer since
    /// the work was planned, and the newcomer's account on the label would defeat every later check.
    /// @throws IOException if the files with this label no longer belong to the user
    AccountId requireOwner(Owner user, HomeLabel label) throws IOException {
        return current(user)
                .filter(account -> owns(user, label) && current(user).equals(Optional.of(account)))
                .orElseThrow(() -> new IOException("the files do not belong to the current account of " + user));
    }

    Ownership of(Owner user, Optional<AccountId> labeled) {
        if (!(user instanceof UserId name)) return accounts.isDeletedStorage(user) ? Ownership.GONE : Ownership.CURRENT;
        if (labeled.isEmpty()) return Ownership.TO_BE_UPDATED;
        AccountId account = labeled.get();
        boolean isCurrent = account.equals(accounts.idOf(name));
        if (accounts.owns(name, account)) return isCurrent ? Ownership.CURRENT : Ownership.TO_BE_UPDATED;
        if (accounts.isRemoved(account) || accounts.nameOf(account).isPresent()) return Ownership.GONE;
        return isCurrent ? Ownership.CURRENT : Ownership.UNKNOWN;
    }

    /// Returns whether the files with this label belong to `user`, and not to an earlier account with the same user
    /// name.
    boolean owns(Owner user, HomeLabel label) {
        Ownership ownership = of(user, label.account());
        return ownership == Ownership.CURRENT || ownership == Ownership.TO_BE_UPDATED;
    }

    /// Returns whether the label names another person than the path does, even if a hand-over has followed.
    boolean isOfOtherPerson(StoredCopy copy) {
        Optional<AccountId> labeled = copy.label().account();
        return copy.user() instanceof UserId name && labeled.isPresent() && !accounts.isAccountOf(name, labeled.get());
    }

    boolean isOfRemovedUser(HomeLabel label) {
        return label.account().filter(accounts::isRemoved).isPresent();
    }

    /// Returns the user who should get back a directory that Carrel has set aside, if there is such a user.
    Optional<Owner> recipientOf(StoredCopy held) {
        if (held.user().hasPersistentHome() && owns(held.user(), held.label())) return Optional.of(held.user());
        return held.label().account().flatMap(accounts::ownerOf);
    }
}
