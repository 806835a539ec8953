package org.carrel.domain.placement;

import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// Where the files of a user lie.
public sealed interface HomeLocation {
    HomeLocation SHARED = new Shared();

    /// On every node alike (a network file system), or the app leaves no files.
    record Shared() implements HomeLocation {}

    /// On the disk of one node: the user's sessions go there, or wait for it.
    /// @param node empty when the user has none yet; then the first placement makes one
    /// @param storage the owner of the app's storage, if the session uses that instead of its user's home
    record Local(Optional<NodeName> node, Optional<Owner> storage) implements HomeLocation {
        public Local(Optional<NodeName> node) {
            this(node, Optional.empty());
        }
    }
}
