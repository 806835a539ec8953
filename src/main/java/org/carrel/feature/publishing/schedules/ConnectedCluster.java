package org.carrel.feature.publishing.schedules;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.feature.publishing.service.BuildLog;
import org.carrel.feature.publishing.service.BuildNodes;

/// Implements [RunCluster] with this node's connections to its peers.
record ConnectedCluster(Gateways membership, Nodes nodes, BuildNodes buildNodes, SharedContent archives, URI portal)
        implements RunCluster {
    @Override
    public NodeName local() {
        return membership.local();
    }

    @Override
    public boolean hasOlderGateway() {
        // COMPAT(0.10.0): An older gateway would drop the parameters of a run.
        return MinimumVersion.V0_11.isMissedByAGateway(membership.views().current());
    }

    @Override
    public List<NodeName> gateways() {
        return membership.reachable();
    }

    @Override
    public List<NodeName> builders() {
        return buildNodes.builders();
    }

    @Override
    public boolean isUnreachable(NodeName node) {
        return buildNodes.others().isUnreachable(node);
    }

    @Override
    public RunExecutor at(NodeName node) throws IOException {
        return nodes.at(node).api(RunExecutor.class);
    }

    @Override
    public List<String> readLog(RunResult result) throws InterruptedException {
        return BuildLog.read(result.log(), archives);
    }
}
