package org.carrel.domain.session;

import java.util.List;
import java.util.Set;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// The users who may read the session logs of a published app: administrators and the app's owners. Starting a session
/// does not give access to its log, because the log can contain the app's secrets.
/// @param owners the app's owners, or an empty set if the app was deleted or is unknown
public record LogReaders(Set<UserId> owners) {
    public LogReaders {
        owners = Set.copyOf(owners);
    }

    public static final LogReaders NO_OWNERS = new LogReaders(Set.of());

    public boolean include(Principal principal) {
        return principal.isAdmin() || owners.contains(principal.user());
    }

    /// Returns the owners' names in alphabetical order.
    public List<String> names() {
        return owners.stream().map(UserId::value).sorted().toList();
    }
}
