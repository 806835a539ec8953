package org.carrel.cluster.trust;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// What a node may do in the cluster, as its certificate says.
public enum Role {
    /// owns sessions: others may reach them through its door
    AGENT,
    /// carries users' traffic: may ask other nodes' agents, in its users' names
    GATEWAY;

    public static final Set<Role> ALL = Set.of(values());

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Role> of(String word) {
        for (Role role : values()) if (role.word().equals(word)) return Optional.of(role);
        return Optional.empty();
    }

    /// for people, by name
    public static String words(Set<Role> roles) {
        return roles.isEmpty()
                ? "none"
                : roles.stream().map(Role::word).sorted().collect(Collectors.joining(", "));
    }
}
