package org.carrel.feature.homes.api;

import java.io.Closeable;
import java.io.IOException;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// Coordinates access to a home outside a session with the moves, checks and replication of that home.
public interface HomeGuard {
    /// The implementation for a shared file system, where homes neither move nor have replicas.
    HomeGuard SHARED = (_, _) -> () -> {};

    /// Checks that the home can be used on this node.
    /// No automatic move starts until the result is closed.
    /// @param isChange if true, this node becomes the home node of a user who has none. No manual move starts
    ///     either, and the home is replicated afterward
    /// @throws Moving if the home is on another node, or is being moved or recovered
    /// @throws IOException if the home is being checked, or is missing
    Closeable use(Owner user, boolean isChange) throws IOException, InterruptedException;

    /// The caller can follow the home, by trying again on `node`.
    final class Moving extends IOException {
        private final transient NodeName node;

        public Moving(NodeName node, String message) {
            super(message);
            this.node = node;
        }

        /// Returns the home's recorded node. It is the refusing node itself while a move is unfinished there.
        public NodeName node() {
            return node;
        }
    }
}
