package org.carrel.feature.homes.service;

import java.io.IOException;
import org.carrel.api.DrainInfo;

/// Evacuates one node, and reports what still depends on it. The methods are called locally or over a peer
/// connection, and may block.
public interface DrainService {
    DrainInfo status() throws IOException, InterruptedException;

    /// Starts the evacuation of a drained node, or retries its failed moves at once. The evacuation continues
    /// after a restart, and ends when the node is undrained.
    DrainInfo evacuate() throws IOException, InterruptedException;
}
