package org.carrel.server;

/// Counts the clients that are connected to a feature's own ports. A node that is about to end its sessions waits for
/// these clients first.
@FunctionalInterface
public interface OpenConnections {
    long count();
}
