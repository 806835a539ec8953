package org.carrel.domain.user;

import org.carrel.domain.Require;

/// Somebody without an account: one browser, as long as it keeps its cookie.
/// @param name begins with what stands for the address they came from, up to the first dot: so whoever sees the
///             sessions of the cluster can count those of one address, also after any restart
public record Visitor(String name) implements Owner {
    static final String PREFIX = "_visitor.";

    public Visitor {
        Require.matching(UserId.SHAPE, PREFIX + name, "a visitor name");
    }

    /// says nothing of the address to whoever lacks the key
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
