package org.carrel.domain.machine;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The human-readable name of a node, for example `n1`. A node's identity is its `NodeId`, not its name.
/// @param value 1 to 63 characters from `a-z 0-9 -`
public record NodeName(String value) {
    private static final Pattern PATTERN = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    public NodeName {
        Require.matching(PATTERN, value, "a node name");
    }

    @Override
    public String toString() {
        return value;
    }
}
