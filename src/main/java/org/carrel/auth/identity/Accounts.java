package org.carrel.auth.identity;

import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// Maps user names to account IDs and back. Everything that belongs to a user stores the account ID and checks it with
/// [#owns].
///
/// The results come from the replicated store, so all nodes agree once they have the same records. No method blocks.
public interface Accounts {
    /// For programs without a user registry: every name has one account, which is never removed.
    Accounts BY_NAME = new Accounts() {
        @Override
        public AccountId idOf(UserId name) {
            return AccountId.derived(name, 0);
        }

        @Override
        public Optional<UserId> nameOf(AccountId account) {
            return Optional.of(account.originalName());
        }

        @Override
        public boolean isRemoved(AccountId account) {
            return false;
        }

        @Override
        public long version() {
            return 0;
        }

        @Override
        public void onChange(Runnable listener) {}
    };

    /// Returns the account that currently has this name. If the user was removed, returns the removed account. If
    /// the name was never used, returns the ID that its first user will own.
    AccountId idOf(UserId name);

    /// Returns the account ID with which the owner's home directory is labeled. If the owner is an app's storage,
    /// the result is a fixed ID that is not in the user registry.
    default Optional<AccountId> ofHome(Owner owner) {
        if (owner instanceof UserId name) return Optional.of(idOf(name));
        return owner.is(Owner.Role.STORAGE) ? Optional.of(new AccountId(owner + "~0")) : Optional.empty();
    }

    /// Returns whether an administrator has deleted this storage, whose name is then never used again.
    default boolean isDeletedStorage(Owner owner) {
        return false;
    }

    /// Returns the account that had the name at the given time. COMPAT(c597d6f5): Use this method for data from
    /// earlier Carrel versions, which stored only names.
    default AccountId idAt(UserId name, Instant time) {
        return idOf(name);
    }

    /// Returns the current name of the account's user. Use this method for everything that was granted to the
    /// account. COMPAT(0.17.0): Only a hand-over by Carrel 0.17.0 or earlier leads to another person
    /// (docs/adr/0136).
    ///
    /// An account's name can change if a network partition has produced two accounts with the same name.
    /// @return empty if the account was removed, or has not been replicated to this node yet
    Optional<UserId> nameOf(AccountId account);

    /// Like [#nameOf], but after a hand-over returns the recipient. Use this method only for what the account
    /// owned, such as its files.
    default Optional<UserId> ownerOf(AccountId account) {
        return nameOf(account);
    }

    /// Returns whether the account is that of the name's current holder. Unlike [#owns], this method ignores
    /// hand-overs.
    default boolean isAccountOf(UserId name, AccountId account) {
        return nameOf(account).filter(name::equals).isPresent();
    }

    /// Returns the latest account of another person who also had this name.
    default Optional<AccountId> formerAccountOf(UserId name) {
        return Optional.empty();
    }

    /// The person's name from a class list. Only gateways know it.
    default Optional<String> realNameOf(AccountId account) {
        return Optional.empty();
    }

    /// Returns whether the account was removed, even if its data was transferred to another user. Returns false for
    /// an account that has not been replicated to this node yet.
    boolean isRemoved(AccountId account);

    /// Returns whether the current holder of the name owns the account's data. Use this method instead of comparing
    /// account IDs, because one user can own several accounts.
    default boolean owns(UserId name, AccountId account) {
        return ownerOf(account).filter(name::equals).isPresent();
    }

    /// COMPAT(c597d6f5): Records user names that occur in data from an earlier Carrel version. A name without an
    /// account belonged to someone who has since left the users file. A new user with that name must not inherit
    /// the data.
    default void noteUsed(Collection<UserId> names) {}

    /// Returns a counter that increases whenever a result may have changed.
    long version();

    /// @param listener is called after each increase of [#version], on the thread that made the change; must not block
    void onChange(Runnable listener);
}
