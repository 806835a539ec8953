package org.carrel.tools.simulator.state;

import java.util.function.Supplier;

/// Thrown when the simulation violates an invariant.
final class StateInvariantViolation extends RuntimeException {
    enum Invariant {
        /// An acknowledged change is in effect at every node that has received it. A file is lost only with its disk.
        NOTHING_LOST,
        /// A revoked permission is not in effect on any node that has received the revocation.
        NO_RIGHT_RETURNS,
        /// No user gets another person's credentials, apps or files without an explicit transfer.
        NOTHING_INHERITED,
        /// Two users never share a name, two apps never share an address, and administrators are alerted to a
        /// conflict.
        CONFLICTS_RESOLVED,
        /// A node that has given a home to another node does not write to it any more.
        ONE_WRITER,
        /// Load does not move a home that has only just arrived.
        MINIMUM_STAY,
        /// A node that is only an agent changes no user and receives no credential.
        AGENTS_LIMITED,
        /// After the last fault, all nodes reach the same state.
        CONVERGENCE
    }

    StateInvariantViolation(Invariant invariant, String what) {
        super(invariant + ": " + what);
    }

    static void require(boolean holds, Invariant invariant, Supplier<String> what) {
        if (!holds) throw new StateInvariantViolation(invariant, what.get());
    }

    /// Throws if a node's decision on a permission differs from the model's decision.
    static void requireRight(boolean actual, boolean expected, StateSimulationNode node, String right) {
        if (actual && !expected)
            throw new StateInvariantViolation(Invariant.NO_RIGHT_RETURNS, node + " allows: " + right);
        if (expected && !actual) throw new StateInvariantViolation(Invariant.NOTHING_LOST, node + " denies: " + right);
    }
}
