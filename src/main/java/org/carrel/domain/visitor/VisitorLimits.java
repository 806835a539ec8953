package org.carrel.domain.visitor;

import static org.carrel.domain.Require.require;

/// How many visitors there may be at once in the whole cluster, in all apps together.
/// @param perAddress of one address, or one /64 of version 6
public record VisitorLimits(int most, int perAddress) {
    public static final VisitorLimits DEFAULT = new VisitorLimits(100, 10);

    public VisitorLimits {
        require(
                most >= 0 && perAddress >= 1,
                "the total visitor limit cannot be negative, and" + " the limit per IP address must be at least 1");
    }
}
