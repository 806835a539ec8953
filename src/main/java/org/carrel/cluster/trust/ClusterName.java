package org.carrel.cluster.trust;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The human-readable name of a cluster, such as `lab`.
/// @param value 1 to 40 characters from `a-z 0-9 -`
public record ClusterName(String value) {
    private static final Pattern SHAPE = Pattern.compile("[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?");

    public ClusterName {
        Require.matching(SHAPE, value, "a cluster name");
    }

    @Override
    public String toString() {
        return value;
    }
}
