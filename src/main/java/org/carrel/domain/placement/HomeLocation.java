package org.carrel.domain.placement;

import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// Describes where a user's files are stored.
public sealed interface HomeLocation {
    HomeLocation SHARED = new Shared();

    /// The files are on a network file system that all nodes share, or the app stores no files.
    record Shared() implements HomeLocation {}

    /// The files are on one node's disk. The user's sessions run only on that node, and wait if it is unavailable.
    /// @param node the home node. Empty until the user's first session is placed
    /// @param storage present if the session uses the app's storage instead of the user's home directory. The value
    ///     is the owner of that storage
    record Local(Optional<NodeName> node, Optional<Owner> storage) implements HomeLocation {
        public Local(Optional<NodeName> node) {
            this(node, Optional.empty());
        }
    }
}
