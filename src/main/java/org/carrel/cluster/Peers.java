package org.carrel.cluster;

import java.net.SocketAddress;
import java.util.List;

/// Provides possible addresses of other nodes' peer ports. The addresses are only hints, and each node is authenticated
/// when a connection is opened.
public interface Peers {
    /// Returns at most 1000 current addresses, which may include this node's own.
    List<? extends SocketAddress> peerAddresses();
}
