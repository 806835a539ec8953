package org.carrel.domain.user;

import java.util.Optional;
import java.util.Set;
import org.carrel.domain.Require;

/// What a provider says of somebody.
/// @param username as it is spelt there, 1 to 256 characters; the name of a newcomer is made of it
/// @param groups   by the provider's own names, at most `GROUPS_MOST`; empty: it didn't say, which isn't "none"
public record Claims(Subject subject, String username, Optional<Set<String>> groups) {
    public static final int GROUPS_MOST = 10_000;

    public Claims {
        Require.require(!username.isBlank() && username.length() <= 256, "a user name must have 1 to 256 characters");
        groups = groups.map(Set::copyOf);
        Require.require(groups.map(Set::size).orElse(0) <= GROUPS_MOST, "a user cannot be in more than 10,000 groups");
    }
}
