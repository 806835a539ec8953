package org.carrel.cluster.store;

/// The nodes that may write or read a type of record, by the roles in their certificates.
public enum NodeGroup {
    GATEWAYS,
    /// As writers: an agent may also write, but its records count only on that agent.
    GATEWAYS_AND_LOCAL,
    /// includes nodes that are only agents
    ALL_NODES;

    boolean mayWriteLocally(boolean gateway) {
        return gateway || this != GATEWAYS;
    }

    boolean includes(boolean gateway) {
        return gateway || this == ALL_NODES;
    }
}
