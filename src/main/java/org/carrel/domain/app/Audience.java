package org.carrel.domain.app;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;

/// Defines who may start an app. If no users and no groups are listed, all signed-in users may start it.
/// @param visitors the limit for anonymous visitors, or empty if they are not allowed
/// @param sharing the rules for admitting other users to a session
/// @param managers the users and groups that can see who uses the app and how its sessions ended
public record Audience(
        Set<UserId> users,
        Set<String> groups,
        Optional<Visitors> visitors,
        SharingRules sharing,
        Set<String> managers,
        Embedding embedding) {
    /// The group whose members administer Carrel.
    public static final String ADMINISTRATORS = "admin";

    public static final Audience EVERYBODY = new Audience(Set.of(), Set.of());

    /// Marks an entry in `managers` as a user name. A marked entry never matches a group: the prefix contains a
    /// line break, and group names cannot.
    private static final String USER_PREFIX = "user\n";

    /// A group that has no members, because a real group's name cannot contain a line break.
    private static final String EMPTY_GROUP = "nobody\n";

    public static final Audience NOBODY = only(Set.of(), Set.of());

    /// Stands in for an audience that this node knows to be outdated. It includes only administrators.
    public static final Audience UNDECIDED = new Audience(Set.of(), Set.of(ADMINISTRATORS, EMPTY_GROUP));

    public Audience {
        users = Set.copyOf(users);
        groups = Set.copyOf(groups);
        managers = Set.copyOf(managers);
    }

    /// Creates an audience with the default sharing rules.
    public Audience(Set<UserId> users, Set<String> groups, Optional<Visitors> visitors) {
        this(users, groups, visitors, SharingRules.DEFAULT, Set.of(), Embedding.NOWHERE);
    }

    /// Creates an audience that excludes anonymous visitors.
    public Audience(Set<UserId> users, Set<String> groups) {
        this(users, groups, Optional.empty());
    }

    /// Returns an audience of exactly these users and groups. If both sets are empty, the audience includes nobody.
    /// The constructor would include everybody in that case.
    public static Audience only(Set<UserId> users, Set<String> groups) {
        return new Audience(users, users.isEmpty() && groups.isEmpty() ? Set.of(EMPTY_GROUP) : groups);
    }

    public Audience with(SharingRules rules) {
        return new Audience(users, groups, visitors, rules, managers, embedding);
    }

    /// Returns a copy that also includes these users.
    public Audience including(Set<UserId> more) {
        if (isEverybody() || isUndecided()) return this;
        Set<UserId> all = new HashSet<>(users);
        all.addAll(more);
        return new Audience(all, groups, visitors, sharing, managers, embedding);
    }

    /// Returns a copy that lists only those of its users who are among `relevant`. The groups stay.
    public Audience limitedTo(Set<UserId> relevant) {
        if (isEverybody()) return this;
        Audience listed = only(relevant.stream().filter(users::contains).collect(Collectors.toSet()), groups);
        return new Audience(listed.users, listed.groups, visitors, sharing, managers, embedding);
    }

    /// Returns whether a user can be included through a group.
    public boolean hasGroups() {
        return groups.stream().anyMatch(group -> !group.equals(EMPTY_GROUP));
    }

    public boolean isUndecided() {
        return groups.equals(UNDECIDED.groups);
    }

    public boolean isEverybody() {
        return users.isEmpty() && groups.isEmpty();
    }

    public Audience managedBy(Set<String> names) {
        return new Audience(users, groups, visitors, sharing, names, embedding);
    }

    /// Returns a copy whose managers are the given users. A group that has the same name as one of these users does
    /// not become a manager.
    public Audience managedByUsers(Set<UserId> managerUsers) {
        return managedBy(managerUsers.stream().map(user -> USER_PREFIX + user).collect(Collectors.toSet()));
    }

    public Audience embeddedIn(List<String> sites) {
        return new Audience(users, groups, visitors, sharing, managers, new Embedding(sites));
    }

    /// Returns whether `users` or `managers` names this user directly.
    public boolean lists(UserId user) {
        return users.contains(user) || managers.contains(user.value()) || managers.contains(USER_PREFIX + user);
    }

    public boolean isManagedBy(Principal principal) {
        return principal.isAdmin()
                || principal.user() instanceof UserId user
                        && (managers.contains(user.value()) || managers.contains(USER_PREFIX + user))
                || principal.groups().stream().anyMatch(managers::contains);
    }

    public boolean includes(Principal principal) {
        if (principal.user() instanceof Visitor) return visitors.isPresent();
        return isEverybody() || names(principal);
    }

    /// Returns whether the user or one of the user's groups is listed explicitly. Unlike in `includes`, empty lists
    /// match nobody.
    public boolean names(Principal principal) {
        if (principal.user() instanceof UserId user && users.contains(user)) return true;
        return principal.groups().stream().anyMatch(groups::contains);
    }
}
