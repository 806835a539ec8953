package org.carrel.feature.publishing.schedules;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunResult;

/// The cluster as one gateway's scheduler sees it.
interface RunCluster {
    NodeName local();

    URI portal();

    /// COMPAT(0.10.0): Returns whether a gateway runs version 0.10.0 or earlier.
    boolean hasOlderGateway();

    /// Returns the responding gateways, including this node if it is a gateway.
    List<NodeName> gateways();

    /// Returns the nodes that accept new executions.
    List<NodeName> builders();

    boolean isUnreachable(NodeName node);

    RunExecutor at(NodeName node) throws IOException;

    List<String> readLog(RunResult result) throws InterruptedException;
}
