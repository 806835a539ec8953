package org.carrel.auth;

import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.Owner;

/// Looks up the current users. It is called for every request, so it must never block. Removing a user or changing the
/// user's groups takes effect with the next request.
@FunctionalInterface
public interface UserDirectory {
    Optional<Account> find(Owner user);

    default Set<String> groupsOf(Owner user) {
        return find(user).map(Account::groups).orElse(Set.of());
    }

    /// Returns the account of a user who has just disappeared, and who may be back in a moment.
    default Optional<Account> findMissing(Owner user) {
        return Optional.empty();
    }

    /// Returns whether a new account must not take this name.
    default boolean reserves(Owner user) {
        return find(user).isPresent();
    }

    /// Returns a counter that increases whenever a user may have been removed or may have lost permissions. The
    /// default implementation suits a directory that never changes.
    default long version() {
        return 0;
    }
}
