package org.carrel.domain.app;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;

/// Who may start an app. With no user and no group named: everybody who is signed in.
/// @param visitors whoever comes, without an account; empty: nobody does
/// @param sharing  whom a session's user may let in
/// @param managers names of users and groups that see who uses the app, and how its sessions ended
public record Audience(
        Set<UserId> users,
        Set<String> groups,
        Optional<Visitors> visitors,
        SharingRules sharing,
        Set<String> managers,
        Embedding embedding) {
    /// the group whose members administer Carrel
    public static final String ADMINISTRATORS = "admin";

    public static final Audience EVERYBODY = new Audience(Set.of(), Set.of());

    /// before a name among the managers; no group's has a line break
    private static final String ONLY_USER = "user\n";

    /// has no members, because a real group's name cannot contain a line break
    private static final String EMPTY_GROUP = "nobody\n";

    public Audience {
        users = Set.copyOf(users);
        groups = Set.copyOf(groups);
        managers = Set.copyOf(managers);
    }

    /// with the usual rules for who comes into others' sessions
    public Audience(Set<UserId> users, Set<String> groups, Optional<Visitors> visitors) {
        this(users, groups, visitors, SharingRules.USUAL, Set.of(), Embedding.NOWHERE);
    }

    /// without visitors
    public Audience(Set<UserId> users, Set<String> groups) {
        this(users, groups, Optional.empty());
    }

    /// Exactly these users and groups. Unlike with the constructor, two empty sets mean nobody.
    public static Audience only(Set<UserId> users, Set<String> groups) {
        return new Audience(users, users.isEmpty() && groups.isEmpty() ? Set.of(EMPTY_GROUP) : groups);
    }

    public Audience with(SharingRules rules) {
        return new Audience(users, groups, visitors, rules, managers, embedding);
    }

    public Audience managedBy(Set<String> names) {
        return new Audience(users, groups, visitors, sharing, names, embedding);
    }

    /// By these, and by no group of the same name.
    public Audience managedByUsers(Set<UserId> those) {
        return managedBy(those.stream().map(user -> ONLY_USER + user).collect(Collectors.toSet()));
    }

    public Audience embeddedIn(List<String> sites) {
        return new Audience(users, groups, visitors, sharing, managers, new Embedding(sites));
    }

    /// Whether this user is listed by name, as a user or as a manager.
    public boolean lists(UserId user) {
        return users.contains(user) || managers.contains(user.value()) || managers.contains(ONLY_USER + user);
    }

    public boolean isManagedBy(Principal principal) {
        return principal.isAdmin()
                || principal.user() instanceof UserId user
                        && (managers.contains(user.value()) || managers.contains(ONLY_USER + user))
                || principal.groups().stream().anyMatch(managers::contains);
    }

    public boolean includes(Principal principal) {
        if (principal.user() instanceof Visitor) return visitors.isPresent();
        return users.isEmpty() && groups.isEmpty() || names(principal);
    }

    /// For what isn't opened to everybody by saying nothing.
    public boolean names(Principal principal) {
        if (principal.user() instanceof UserId user && users.contains(user)) return true;
        return principal.groups().stream().anyMatch(groups::contains);
    }
}
