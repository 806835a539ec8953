package org.carrel.tools.simulator.state;

import java.util.function.Supplier;

/// An invariant does not hold.
final class Violation extends RuntimeException {
    enum Invariant {
        /// An acknowledged change is in effect at every node that has received it. A file is lost only with its disk.
        NOTHING_LOST,
        /// A right that was taken away is gone at every node that has received the removal.
        NO_RIGHT_RETURNS,
        /// Nobody gets another person's credentials, apps or files without a hand-over.
        NOTHING_INHERITED,
        /// Two users never share a name, two apps never share an address, and administrators are told of a conflict.
        CONFLICTS_RESOLVED,
        /// A node that is only an agent changes no user and receives no credential.
        AGENTS_LIMITED,
        /// After the last fault, all nodes reach the same state.
        CONVERGENCE
    }

    Violation(Invariant invariant, String what) {
        super(invariant + ": " + what);
    }

    static void require(boolean holds, Invariant invariant, Supplier<String> what) {
        if (!holds) throw new Violation(invariant, what.get());
    }

    /// Compares a right at a node with the model.
    static void requireRight(boolean actual, boolean expected, Node node, String right) {
        if (actual && !expected) throw new Violation(Invariant.NO_RIGHT_RETURNS, node + " allows: " + right);
        if (expected && !actual) throw new Violation(Invariant.NOTHING_LOST, node + " denies: " + right);
    }
}
