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

    /// Returns a directory that falls back to `next` for users who are not in this directory.
    default UserDirectory or(UserDirectory next) {
        UserDirectory first = this;
        return new UserDirectory() {
            @Override
            public Optional<Account> find(Owner user) {
                return first.find(user).or(() -> next.find(user));
            }

            @Override
            public Set<String> groupsOf(Owner user) {
                return first.find(user).map(Account::groups).orElseGet(() -> next.groupsOf(user));
            }

            @Override
            public long version() {
                return first.version() + next.version();
            }
        };
    }

    /// Returns a counter that increases whenever a user may have been removed or may have lost permissions. The
    /// default implementation suits a directory that never changes.
    default long version() {
        return 0;
    }
}
