package org.carrel.domain.user;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The name of an identity provider in the settings. The name is part of each user's identity, so it must not change.
/// @param value 1 to 32 characters from `a-z 0-9 -`, starting with a letter
public record ProviderId(String value) implements Comparable<ProviderId> {
    private static final Pattern SHAPE = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    public ProviderId {
        Require.matching(SHAPE, value, "the name of a sign-in provider");
    }

    @Override
    public int compareTo(ProviderId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
