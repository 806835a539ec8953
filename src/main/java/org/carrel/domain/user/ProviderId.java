package org.carrel.domain.user;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// A way to sign in beside the users file, by its word in the settings. It is part of who somebody is, so it stays.
/// @param value 1 to 32 of `a-z 0-9 -`, first a letter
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
