/// The peer port and the mutual TLS connections between nodes. Start with `PeerServer`, which accepts connections.
/// `PeerCalls` calls other nodes, and `RemoteConnections` connects this node's gateway to their sessions.
@org.jspecify.annotations.NullMarked
package org.carrel.peer.transport;
