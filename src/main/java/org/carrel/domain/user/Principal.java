package org.carrel.domain.user;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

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

    /// Returns the holder of a published item's content key, which has no scopes and no groups.
    public static Principal ofItem(String guid) {
        return new Principal(Owner.Role.CONTENT.of(guid), Set.of(), Set.of());
    }

    /// @param version the ID of the item's version whose process holds the key
    public static Principal ofItem(String guid, int version) {
        return ofItem(guid + "." + version);
    }

    /// Returns the GUID of the published item whose content key authenticated the request.
    public Optional<String> callingItem() {
        return itemPart(0);
    }

    /// Returns the ID of the calling item's version.
    public OptionalInt callingVersion() {
        return itemPart(1).stream().mapToInt(Integer::parseInt).findFirst();
    }

    private Optional<String> itemPart(int index) {
        return user instanceof Owner.OfApp(var name, var role) && role == Owner.Role.CONTENT
                ? Stream.of(name.split("\\.")).skip(index).findFirst()
                : Optional.empty();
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
