package org.carrel.auth.identity;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// The current status of users and their accounts, for `AccessPolicy`. No method blocks.
/// @param byName        the status of the user who has this name now
/// @param byNameVersion increases whenever a result of `byName` may have changed
public record UserStatuses(Accounts accounts, Function<UserId, UserStatus> byName, LongSupplier byNameVersion)
        implements UserStatus.Lookup {
    /// For programs that know no users.
    public static final UserStatuses NONE = new UserStatuses(Accounts.BY_NAME, _ -> new UserStatus.Unknown(), () -> 0);

    @Override
    public UserStatus of(UserId name, Optional<AccountId> account) {
        return account.isEmpty() || isHeldBy(name, account.get()) ? byName.apply(name) : new UserStatus.FormerAccount();
    }

    /// Returns whether the current holder of the name owns the account. If the user has not been replicated to this
    /// node yet, a matching account ID is enough.
    private boolean isHeldBy(UserId name, AccountId account) {
        return accounts.owns(name, account) || accounts.idOf(name).equals(account) && !isGone(name, account);
    }

    /// Returns whether the account has permanently lost the user name. Returns false for an account that has not
    /// been replicated to this node yet.
    public boolean isGone(UserId name, AccountId account) {
        return !accounts.owns(name, account)
                && (accounts.isRemoved(account) || accounts.nameOf(account).isPresent());
    }

    /// Like [#isGone], but a hand-over changes nothing, because the account was only a guest of another user.
    public boolean isGuestGone(UserId name, AccountId account) {
        return !accounts.isAccountOf(name, account)
                && (accounts.isRemoved(account) || accounts.nameOf(account).isPresent());
    }

    /// Follows the sender of an open request. The result has the user's current groups, and is empty once the account
    /// can no longer sign in or has lost the administrator's role. A sender without an account never changes.
    public Supplier<Optional<Principal>> follow(Principal who) {
        if (!(who.user() instanceof UserId name) || byName.apply(name) instanceof UserStatus.Unknown)
            return () -> Optional.of(who);
        Optional<AccountId> account = accountOf(name);
        return () -> AccessPolicy.refreshed(who, of(name, account));
    }

    public boolean isOwnerGone(Session session) {
        return session.owner() instanceof UserId name
                && session.account().filter(it -> isGone(name, it)).isPresent();
    }

    /// Returns why the session must end because of its owner's account. A disabled user's editor ends when it is
    /// idle, but a job is never idle.
    public Optional<End> reasonToStop(Session session) {
        if (isOwnerGone(session)) return Optional.of(End.Stopped.ACCOUNT_REMOVED);
        return !session.purpose().servesApp()
                        && session.owner() instanceof UserId name
                        && of(name, session.account()) instanceof UserStatus.Disabled
                ? Optional.of(End.Stopped.ACCOUNT_DISABLED)
                : Optional.empty();
    }

    /// @return empty for owners that are not users, such as services and visitors
    public Optional<AccountId> accountOf(Owner owner) {
        return owner instanceof UserId name ? Optional.of(accounts.idOf(name)) : Optional.empty();
    }

    /// The real name of the user who has this user name now.
    public Optional<String> realNameOf(Owner user) {
        return accountOf(user).flatMap(accounts::realNameOf);
    }

    /// Returns the users' real names, keyed by user name. Users whose real name is unknown are omitted.
    public Map<String, String> realNamesOf(Stream<? extends Owner> users) {
        Map<String, String> names = new TreeMap<>();
        users.forEach(user -> realNameOf(user).ifPresent(name -> names.put(user.value(), name)));
        return names;
    }

    /// Increases whenever a result may have changed.
    public long version() {
        return accounts.version() + byNameVersion.getAsLong();
    }
}
