package org.carrel.domain.user;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The sender of a request, authenticated by a cookie, token or password.
/// @param groups the names of at most 64 groups, which determine access to apps
/// @param scopes the permissions of this credential, which never exceed those of the user
public record Principal(Owner user, Set<String> groups, Set<Scope> scopes) {
    public Principal {
        groups = Set.copyOf(groups);
        scopes = Set.copyOf(scopes);
    }

    /// Returns the ID of the signed-in user. Call this only from features that require a user account, such as
    /// tokens.
    public UserId person() {
        if (user instanceof UserId person) return person;
        throw new IllegalStateException(user + " cannot sign in");
    }

    public boolean hasScope(Scope scope) {
        return scopes.contains(scope);
    }

    public boolean isAdmin() {
        return hasScope(Scope.ADMIN);
    }

    /// How many of these users are in each group, sorted by group name.
    public static Map<String, Integer> groupSizes(Collection<Principal> users) {
        Map<String, Integer> sizes = new TreeMap<>();
        for (Principal user : users) user.groups().forEach(group -> sizes.merge(group, 1, Integer::sum));
        return sizes;
    }
}
