package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.UserId;

/// Who may change a published app, and who else may open it.
/// @param owners    empty if all owners were removed
/// @param everybody whether every signed-in user may open the app
/// @param users     who may open the app
/// @param groups    whose members may open the app
public record Permissions(Set<UserId> owners, boolean everybody, Set<UserId> users, Set<String> groups) {
    /// the limit for each of the three sets, checked when they are changed
    public static final int MOST = 500;

    private static final int GROUP_MOST = 256;

    public Permissions {
        owners = Set.copyOf(owners);
        users = Set.copyOf(users);
        groups = Set.copyOf(groups);
        require(
                groups.stream().allMatch(group -> !group.isBlank() && group.length() <= GROUP_MOST),
                "a group name must have 1 to " + GROUP_MOST + " characters");
    }

    public static Permissions onlyOf(UserId publisher) {
        return new Permissions(Set.of(publisher), false, Set.of(), Set.of());
    }

    /// Applies the difference between `seen` and `wanted`, so that changes by others in the meantime are kept.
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
