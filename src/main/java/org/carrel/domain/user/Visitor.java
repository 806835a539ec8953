package org.carrel.domain.user;

import org.carrel.domain.Require;

/// A person without an account, identified by a browser cookie.
/// @param name the visitor's ID. The part before the first dot is derived from the client's IP address, so that any
///     node can count the sessions per address, even after a restart.
public record Visitor(String name) implements Owner {
    static final String PREFIX = "_visitor.";

    public Visitor {
        Require.matching(UserId.SHAPE, PREFIX + name, "a visitor name");
    }

    /// Returns an opaque ID for the visitor's IP address. The ID reveals nothing about the address without the
    /// secret key.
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
