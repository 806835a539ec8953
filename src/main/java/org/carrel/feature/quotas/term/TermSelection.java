package org.carrel.feature.quotas.term;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.domain.Require;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.RegisteredUser;

/// Decides which users are removed at the end of a group's term.
/// @param alsoIn the other groups that do not protect a member from removal
record TermSelection(String group, Set<String> alsoIn) {
    private static final Pattern GROUP = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}");

    TermSelection {
        alsoIn = Set.copyOf(alsoIn);
        Require.require(
                alsoIn.size() <= RegisteredUser.MAX_GROUPS,
                "at most " + RegisteredUser.MAX_GROUPS + " groups can be listed");
        Require.matching(GROUP, group, "a group name");
        for (String other : alsoIn) Require.matching(GROUP, other, "a group name");
    }

    static boolean isGroupName(String text) {
        return GROUP.matcher(text).matches();
    }

    /// Returns the reason why a user with these groups is kept, or empty if the user is removed.
    Optional<String> reasonToKeep(Set<String> groups, boolean isInUsersFile, boolean hasCollections) {
        if (groups.contains(Audience.ADMINISTRATORS)) return Optional.of("is an administrator");
        if (!groups.contains(group)) return Optional.of("is not in " + group);
        List<String> others = groups.stream()
                .filter(it -> !it.equals(group) && !alsoIn.contains(it))
                .sorted()
                .toList();
        if (!others.isEmpty()) return Optional.of("is also in " + String.join(", ", others));
        if (isInUsersFile) return Optional.of("is defined in the users file");
        return hasCollections
                ? Optional.of("has collected assignments that are not copied to their course yet")
                : Optional.empty();
    }
}
