package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.UserId;

/// Specifies who may change a published app and who else may open it.
/// @param owners the users who may change the app; empty if all owners were removed
/// @param everybody whether every signed-in user may open the app
/// @param users the users who may open the app
/// @param groups the groups whose members may open the app
public record Permissions(Set<UserId> owners, boolean everybody, Set<UserId> users, Set<String> groups) {
    /// The maximum size of each of the sets `owners`, `users` and `groups`. The limit is checked when a user
    /// changes the permissions.
    public static final int MAX_ENTRIES = 500;

    private static final int MAX_GROUP_NAME_LENGTH = 256;

    public Permissions {
        owners = Set.copyOf(owners);
        users = Set.copyOf(users);
        groups = Set.copyOf(groups);
        require(
                groups.stream().allMatch(group -> !group.isBlank() && group.length() <= MAX_GROUP_NAME_LENGTH),
                "a group name must have 1 to " + MAX_GROUP_NAME_LENGTH + " characters");
    }

    public static Permissions ownerOnly(UserId publisher) {
        return new Permissions(Set.of(publisher), false, Set.of(), Set.of());
    }

    /// Applies a user's edit to these permissions, and keeps any changes that other users made in the meantime.
    /// @param seen the permissions that the user saw before the edit
    /// @param wanted the permissions that the user submitted
    public Permissions changed(Permissions seen, Permissions wanted) {
        return new Permissions(
                changed(owners, seen.owners, wanted.owners),
                seen.everybody == wanted.everybody ? everybody : wanted.everybody,
                changed(users, seen.users, wanted.users),
                changed(groups, seen.groups, wanted.groups));
    }

    private static <T> Set<T> changed(Set<T> now, Set<T> seen, Set<T> wanted) {
        return Stream.concat(
                        now.stream().filter(it -> wanted.contains(it) || !seen.contains(it)),
                        wanted.stream().filter(it -> !seen.contains(it)))
                .collect(Collectors.toSet());
    }

    Audience audience() {
        if (everybody) return Audience.EVERYBODY;
        return Audience.only(Stream.concat(owners.stream(), users.stream()).collect(Collectors.toSet()), groups);
    }
}
