package org.carrel.feature.fronts.service;

import java.io.IOException;

/// The connections to TCP fronts on one node, which can be this node or another one.
public interface NodeConnections {
    FrontConnectionList connections() throws IOException, InterruptedException;

    /// Ends the process that serves a connection, and that process's children.
    /// @return false if no process with this pid serves a connection
    boolean endConnection(long pid) throws IOException, InterruptedException;
}
