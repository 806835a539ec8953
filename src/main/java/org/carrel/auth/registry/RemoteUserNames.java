package org.carrel.auth.registry;

import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;

/// Checks whether a name is in the users file of another node. A new user with such a name would share sessions and
/// files with that node's user. The check blocks, so call it only on virtual threads.
@FunctionalInterface
public interface RemoteUserNames {
    /// Reports every name as free. It is used when there are no other nodes.
    RemoteUserNames NONE = _ -> new Availability.Free();

    Availability check(UserId name) throws InterruptedException;

    sealed interface Availability {
        record Free() implements Availability {}

        record Taken(NodeName node) implements Availability {}

        /// The name could not be checked.
        /// @param node a gateway that could not report the names in its users file
        record Unknown(NodeName node) implements Availability {}
    }
}
