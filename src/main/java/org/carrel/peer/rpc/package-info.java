/// The calls between nodes, and this node's copy of the other nodes' session lists. Start with `NodeCalls`, which
/// lists the core's calls. `RemoteNode` makes the calls, `NodeServer` handles them, and `peer.transport` carries
/// them.
///
/// Incoming calls run on virtual threads. A `PeerPoller` uses one virtual thread for each peer, and checks the list
/// of peers once per second.
package org.carrel.peer.rpc;
