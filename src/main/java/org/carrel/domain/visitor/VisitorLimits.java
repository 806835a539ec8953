package org.carrel.domain.visitor;

import static org.carrel.domain.Require.require;

/// The limits on concurrent visitors across all nodes and apps.
/// @param perAddress the limit for one IPv4 address or one IPv6 /64 network
public record VisitorLimits(int total, int perAddress) {
    public static final VisitorLimits DEFAULT = new VisitorLimits(100, 10);

    public VisitorLimits {
        require(
                total >= 0 && perAddress >= 1,
                "the total visitor limit cannot be negative, and" + " the limit per IP address must be at least 1");
    }
}
