package org.carrel.domain.user;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Maps an identity provider's groups to Carrel groups. Unmapped groups are ignored. Otherwise, anyone who can create a
/// group called `admin` at the provider could become a Carrel administrator.
/// @param providerGroups maps each Carrel group to the provider groups that grant membership in it
public record GroupMapping(Map<String, Set<String>> providerGroups) {
    public static final GroupMapping NONE = new GroupMapping(Map.of());

    /// Converts the provider's group names to lower case, because directory services ignore case.
    public GroupMapping {
        Map<String, Set<String>> lower = new HashMap<>();
        providerGroups.forEach((local, names) ->
                lower.put(local, names.stream().map(GroupMapping::normalize).collect(Collectors.toUnmodifiableSet())));
        providerGroups = Map.copyOf(lower);
    }

    public Set<String> toLocalGroups(Set<String> reported) {
        Set<String> normalized = reported.stream().map(GroupMapping::normalize).collect(Collectors.toSet());
        Set<String> local = new TreeSet<>();
        providerGroups.forEach((group, names) -> {
            if (names.stream().anyMatch(normalized::contains)) local.add(group);
        });
        return local;
    }

    private static String normalize(String name) {
        return name.strip().toLowerCase(Locale.ROOT);
    }
}
