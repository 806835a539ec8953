package org.carrel.cluster.store;

/// The set of nodes that may read or write a record type. The roles in a node's certificate determine whether the node
/// belongs to the set.
public enum NodeGroup {
    GATEWAYS,
    /// Gateways may write. An agent may also write, but its records apply only on that agent.
    GATEWAYS_AND_LOCAL,
    /// All nodes, including those that have only the agent role.
    ALL_NODES;

    boolean mayWriteLocally(boolean gateway) {
        return gateway || this != GATEWAYS;
    }

    boolean includes(boolean gateway) {
        return gateway || this == ALL_NODES;
    }
}
