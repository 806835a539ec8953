package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

/// The settings of an app that anonymous visitors may use.
/// @param max the maximum number of concurrent visitors in the cluster, 1 to 10,000
public record Visitors(int max) {
    public static final int MAX_VISITORS = 10_000;

    public Visitors {
        require(
                max >= 1 && max <= MAX_VISITORS,
                "the visitor limit must be between 1 and " + MAX_VISITORS + ", not " + max);
    }
}
