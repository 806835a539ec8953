package org.carrel.domain.user;

import org.carrel.domain.Require;

/// A person without an account, identified by a browser cookie.
/// @param name the visitor's ID. The part before the first dot is derived from the client's IP address. Any node can
///     thus count the sessions per address, even after Carrel restarts
public record Visitor(String name) implements Owner {
    static final String PREFIX = "_visitor.";

    public Visitor {
        Require.matching(UserId.SHAPE, PREFIX + name, "a visitor name");
    }

    /// Returns an opaque ID for the visitor's IP address. The ID is derived with a secret key, and reveals nothing
    /// about the address without that key.
    public String network() {
        return name.split("\\.", 2)[0];
    }

    @Override
    public String value() {
        return PREFIX + name;
    }

    @Override
    public String toString() {
        return value();
    }
}
