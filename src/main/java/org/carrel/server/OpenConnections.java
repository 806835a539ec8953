package org.carrel.server;

/// Counts the clients that are connected to a feature's own ports. Before a node ends its sessions, it waits for these
/// clients to disconnect.
@FunctionalInterface
public interface OpenConnections {
    long count();
}
