package org.carrel.session.access;

import java.net.SocketAddress;
import org.carrel.domain.machine.Endpoint;

/// How bytes get to a session's workload. Whoever carries them can't tell one from the other.
public sealed interface Carrier {
    /// it listens on this node
    record Near(Endpoint endpoint) implements Carrier {}

    /// It listens on a machine of a pool.
    /// @param machine as its engine says; never from anything in a request
    record Rented(SocketAddress machine) implements Carrier {}

    /// Through the door of the node that owns it, which asks its agent again for every connection.
    /// @param door  where that node's door listens
    /// @param request what is said at it
    record Far(SocketAddress door, AccessRequest request) implements Carrier {}
}
