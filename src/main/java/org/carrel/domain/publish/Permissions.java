package org.carrel.domain.publish;

import static org.carrel.domain.Require.require;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.UserId;

/// Who may change a published app, and who else may open it.
/// @param owners    1 to `MOST`
/// @param everybody who signs in may open it
/// @param users     who may open it, at most `MOST`
/// @param groups    likewise
public record Permissions(Set<UserId> owners, boolean everybody, Set<UserId> users, Set<String> groups) {
    public static final int MOST = 500;

    private static final int GROUP_MOST = 256;

    public Permissions {
        owners = Set.copyOf(owners);
        users = Set.copyOf(users);
        groups = Set.copyOf(groups);
        require(!owners.isEmpty(), "an app must have at least one owner");
        require(
                Math.max(owners.size(), Math.max(users.size(), groups.size())) <= MOST,
                "at most " + MOST
                        + " entries (owners, users and groups) can be listed; use a group to include more people");
        require(
                groups.stream().allMatch(group -> !group.isBlank() && group.length() <= GROUP_MOST),
                "a group name must have 1 to " + GROUP_MOST + " characters");
    }

    public static Permissions onlyOf(UserId publisher) {
        return new Permissions(Set.of(publisher), false, Set.of(), Set.of());
    }

    /// These, with what somebody has added and removed who saw other ones.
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
        return new Audience(Stream.concat(owners.stream(), users.stream()).collect(Collectors.toSet()), groups);
    }
}
