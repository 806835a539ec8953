package org.carrel.domain.sharing;

import java.util.Locale;
import java.util.Optional;

/// The access level of a participant in another user's session.
public enum ShareRole {
    /// The participant sees what the owner sees, but cannot change anything.
    VIEW,
    /// The participant can do everything that the owner can do.
    WORK;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<ShareRole> of(String word) {
        for (ShareRole role : values()) if (role.word().equals(word)) return Optional.of(role);
        return Optional.empty();
    }
}
