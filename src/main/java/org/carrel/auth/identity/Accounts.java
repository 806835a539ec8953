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

    /// The account that has this name now. If the name's last account was removed, the result is that account. If
    /// the name was never used, the result is an ID that the first user with this name will own.
    AccountId idOf(UserId name);

    /// Returns the account to record in the label of an owner's home. An app's storage has a fixed ID that is not
    /// in the user registry.
    default Optional<AccountId> ofHome(Owner owner) {
        if (owner instanceof UserId name) return Optional.of(idOf(name));
        return owner.is(Owner.Role.STORAGE) ? Optional.of(new AccountId(owner + "~0")) : Optional.empty();
    }

    /// The account that had this name at that time. Use it for data of earlier versions, which stored only names.
    default AccountId idAt(UserId name, Instant time) {
        return idOf(name);
    }

    /// The current name of the user who owns this account's belongings: the account's own user, or the user to whom
    /// an administrator handed them over. The name differs from the account's first name if two accounts were
    /// created under one name during a network partition.
    /// @return empty if the account was removed and not handed over, or if this node has not received it yet
    Optional<UserId> nameOf(AccountId account);

    /// The person's name from a class list. Only gateways know it.
    default Optional<String> realNameOf(AccountId account) {
        return Optional.empty();
    }

    /// Returns whether the account was removed, even if its belongings were handed over to another user. Returns
    /// false for an account that this node has not received yet.
    boolean isRemoved(AccountId account);

    /// Whether the user who has this name now owns the belongings of this account. Use this method instead of
    /// comparing IDs, because one user can own several.
    default boolean owns(UserId name, AccountId account) {
        return nameOf(account).filter(name::equals).isPresent();
    }

    /// Reports user names that occur in the data of an earlier version. If a name has no account, its user was once in
    /// a users file, and a newcomer with that name must inherit nothing.
    default void noteUsed(Collection<UserId> names) {}

    /// Returns a counter that increases whenever a result may have changed.
    long version();

    /// @param listener is called after each increase of [#version], on the thread that made the change; must not block
    void onChange(Runnable listener);
}
