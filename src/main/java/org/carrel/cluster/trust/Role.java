package org.carrel.cluster.trust;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A node's role in the cluster, as stated in its certificate.
public enum Role {
    /// Runs sessions, which other nodes reach through this node's peer port.
    AGENT,
    /// Forwards users' traffic, and may call other nodes' agents on behalf of users.
    GATEWAY;

    public static final Set<Role> ALL = Set.of(values());

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Role> of(String word) {
        for (Role role : values()) if (role.word().equals(word)) return Optional.of(role);
        return Optional.empty();
    }

    /// Formats the roles as a sorted list for messages.
    public static String describe(Set<Role> roles) {
        return roles.isEmpty()
                ? "none"
                : roles.stream().map(Role::word).sorted().collect(Collectors.joining(", "));
    }
}
