package org.carrel.server;

import java.io.IOException;
import org.carrel.cluster.rpc.NodeProtocol;

/// An optional part of Carrel, such as courses or pools. Each feature is one folder in `org.carrel.feature` and one
/// line in `main.Features`. The core never imports a feature.
///
/// A feature object has no state, because one process can open several servers.
public interface Feature {
    /// Declares the feature's calls between nodes.
    default void addCalls(NodeProtocol protocol) {}

    /// Opens the feature's storage, and provides whatever the agent needs from the feature. This runs before the agent
    /// adopts sessions and before replication starts.
    /// @return the remaining steps of the feature's startup
    Startup open(NodeContext node) throws IOException;

    @FunctionalInterface
    interface Startup {
        /// Runs after the agent has opened, and before other nodes can call this node.
        default void attach(SessionServices sessions) throws IOException {}

        /// Starts background work and adds routes. This runs after the peer port has opened, and before users
        /// are served.
        void start(RunningNode running) throws IOException;
    }
}
