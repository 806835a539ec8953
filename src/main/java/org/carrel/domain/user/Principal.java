package org.carrel.domain.user;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Who is asking, as proved by a cookie, a token or a password.
/// @param groups names of groups, for the audience of apps; at most 64
/// @param scopes what this proof allows; never more than the user may
public record Principal(Owner user, Set<String> groups, Set<Scope> scopes) {
    public Principal {
        groups = Set.copyOf(groups);
        scopes = Set.copyOf(scopes);
    }

    /// For what only people have who signed in, such as tokens: it is asked where nobody else is let in.
    public UserId person() {
        if (user instanceof UserId person) return person;
        throw new IllegalStateException(user + " cannot sign in");
    }

    public boolean may(Scope scope) {
        return scopes.contains(scope);
    }

    public boolean isAdmin() {
        return may(Scope.ADMIN);
    }

    /// How many of these users are in each group, sorted by group name.
    public static Map<String, Integer> groupSizes(Collection<Principal> users) {
        Map<String, Integer> sizes = new TreeMap<>();
        for (Principal user : users) user.groups().forEach(group -> sizes.merge(group, 1, Integer::sum));
        return sizes;
    }
}
