package org.carrel.domain.user;

import java.util.Optional;
import java.util.Set;
import org.carrel.domain.Require;

/// The attributes that an identity provider reports for a user.
/// @param username the name at the provider, 1 to 256 characters; a new user's name in Carrel is derived from it
/// @param groups the provider's group names, at most `MAX_GROUPS`; absent if the provider did not report groups, which
///     differs from an empty set
/// @param author the real name and email address, as far as the provider reports them
public record Claims(Subject subject, String username, Optional<Set<String>> groups, Author author) {
    public static final int MAX_GROUPS = 10_000;

    public Claims {
        Require.require(!username.isBlank() && username.length() <= 256, "a user name must have 1 to 256 characters");
        groups = groups.map(Set::copyOf);
        Require.require(groups.map(Set::size).orElse(0) <= MAX_GROUPS, "a user cannot be in more than 10,000 groups");
    }

    public Claims(Subject subject, String username, Optional<Set<String>> groups) {
        this(subject, username, groups, Author.UNKNOWN);
    }
}
