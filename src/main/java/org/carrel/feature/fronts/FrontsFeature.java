package org.carrel.feature.fronts;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import org.carrel.base.simulation.SimulationFinding;
import org.carrel.base.simulation.SimulationProvider;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.feature.fronts.cli.RserveCommand;
import org.carrel.feature.fronts.cli.TunnelCommand;
import org.carrel.feature.fronts.service.ChildProcessGauge;
import org.carrel.feature.fronts.service.ChildProcessSupervisor;
import org.carrel.feature.fronts.service.ConnectionCalls;
import org.carrel.feature.fronts.service.FrontConnectionList;
import org.carrel.feature.fronts.service.FrontMetrics;
import org.carrel.feature.fronts.service.Fronts;
import org.carrel.feature.fronts.service.NodeConnections;
import org.carrel.feature.fronts.simulator.FrontScenario;
import org.carrel.feature.fronts.simulator.FrontWaitBenchmark;
import org.carrel.feature.fronts.web.ConnectionResources;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.transport.FrontTunnels;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.OpenConnections;
import org.carrel.server.RunningNode;
import org.carrel.server.metrics.Metrics;

/// Opens TCP ports for services that do not use HTTP, such as Rserve, and balances connections across their replicas.
public final class FrontsFeature implements Feature, SimulationProvider {
    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(
                new Subcommand("tunnel", CommandGroup.USERS, 110, TunnelCommand::new),
                new Subcommand("rserve", CommandGroup.ADMINISTRATORS, 100, RserveCommand::new));
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        ConnectionCalls.addTo(protocol);
    }

    @Override
    public Startup open(NodeContext node) {
        return running -> start(node, running);
    }

    private static void start(NodeContext node, RunningNode running) {
        ClusterServices cluster = running.cluster();
        Metrics metrics = running.sessions().metrics;
        ChildProcessSupervisor children = node.closer.add(new ChildProcessSupervisor(
                running.sessions().agent, node.apps.catalog(), cluster.connectionLimiters.clients()::bySocketInode));
        FrontMetrics.bind(metrics, children);
        Fronts fronts = new Fronts(
                node.apps.catalog(),
                node.apps.kinds::hasFront,
                cluster.views,
                cluster.admission,
                cluster.connectionLimiters,
                cluster.trust(),
                new Fronts.ClientAuthentication(
                        node.users.auth.identities(),
                        node.users.statuses,
                        running.certificate().map(it -> it::pair)),
                (app, counts) -> FrontMetrics.bind(metrics, app, counts));
        node.closer.add(fronts).open();
        node.extensions.provide(NodeConnections.class, new LocalConnections(fronts, children, children.gauge()));
        node.extensions.provide(FrontTunnels.class, fronts);
        node.extensions.provide(OpenConnections.class, fronts::connections);
        running.web().addRoutes(new ConnectionResources(cluster.nodes, cluster.views, node.audit).routes());
    }

    private record LocalConnections(Fronts fronts, ChildProcessSupervisor children, ChildProcessGauge gauge)
            implements NodeConnections {
        @Override
        public FrontConnectionList connections() throws IOException, InterruptedException {
            return new FrontConnectionList(fronts.listConnections(), gauge.sample());
        }

        @Override
        public boolean endConnection(long pid) throws IOException {
            return children.terminate(pid);
        }
    }

    @Override
    public Optional<SimulationFinding> simulateWithCluster(long seed) {
        return FrontScenario.of(seed).check();
    }

    @Override
    public void printBenchmark(PrintStream out) {
        out.println(FrontWaitBenchmark.TABLE_HEADER);
        FrontWaitBenchmark.table(5).forEach(out::println);
    }
}
