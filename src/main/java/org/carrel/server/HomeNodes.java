package org.carrel.server;

import java.io.IOException;
import java.util.List;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeName;

/// A feature that knows where homes are stored, even while Carrel is stopped.
public interface HomeNodes {
    /// Returns the other nodes that store a home, according to this node's state directory.
    List<NodeName> otherHomeNodes(Settings settings) throws IOException;
}
