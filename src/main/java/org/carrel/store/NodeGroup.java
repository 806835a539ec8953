package org.carrel.store;

/// The nodes that may write or read a type of record, by the roles in their certificates.
public enum NodeGroup {
    GATEWAYS,
    /// includes nodes that are only agents
    ALL_NODES;

    boolean includes(boolean gateway) {
        return gateway || this == ALL_NODES;
    }
}
