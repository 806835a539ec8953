package org.carrel.session.access;

import java.net.SocketAddress;
import org.carrel.domain.machine.Endpoint;

/// The route by which traffic reaches a session's app. Once a connection is open, all routes behave the same.
public sealed interface SessionRoute {
    /// The app listens on this node.
    record Local(Endpoint endpoint) implements SessionRoute {}

    /// The app listens on a pool machine.
    /// @param machine the machine's address. It always comes from the cloud provider, never from a request
    record Rented(SocketAddress machine) implements SessionRoute {}

    /// The app is reached through the peer port of its node, whose agent authorizes every connection again.
    /// @param peer the address of that node's peer port
    /// @param request the access request to send to that node
    record Remote(SocketAddress peer, AccessRequest request) implements SessionRoute {}
}
