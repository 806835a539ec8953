package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

/// An app is open to people without an account.
/// @param most of them at once in the whole cluster, 1 to 10,000
public record Visitors(int most) {
    public static final int MOST = 10_000;

    public Visitors {
        require(most >= 1 && most <= MOST, "the visitor limit must be between 1 and " + MOST + ", not " + most);
    }
}
