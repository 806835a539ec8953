package org.carrel.domain.placement;

import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// Describes where a user's files are stored.
public sealed interface HomeLocation {
    HomeLocation SHARED = new Shared();

    /// The files are on a network file system that all nodes share, or the app stores no files.
    record Shared() implements HomeLocation {}

    /// The files are on one node's disk. The user's sessions run on that node or wait for it.
    /// @param node the home node, or empty if the user has none yet, in which case the first placement selects it
    /// @param storage the owner of the app's storage, if the session uses that instead of its user's home
    record Local(Optional<NodeName> node, Optional<Owner> storage) implements HomeLocation {
        public Local(Optional<NodeName> node) {
            this(node, Optional.empty());
        }
    }
}
