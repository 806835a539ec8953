package org.carrel.feature.pools;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.RightsByName;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.http.Routes;
import org.carrel.base.simulation.SimulationFinding;
import org.carrel.base.simulation.SimulationProvider;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.pools.arena.ArenaPoolApi;
import org.carrel.feature.pools.cli.ImportPoolEnvCommand;
import org.carrel.feature.pools.cli.InsideCommand;
import org.carrel.feature.pools.cli.PoolCommand;
import org.carrel.feature.pools.cli.PoolsCommand;
import org.carrel.feature.pools.engine.MachineEngines;
import org.carrel.feature.pools.legacy.LegacyPoolOverrides;
import org.carrel.feature.pools.service.AccountPools;
import org.carrel.feature.pools.service.ClusterPools;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.feature.pools.service.PoolCalls;
import org.carrel.feature.pools.service.PoolMachineAdmission;
import org.carrel.feature.pools.service.PoolOverrides;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.simulator.ClassroomPoolBenchmark;
import org.carrel.feature.pools.simulator.PoolSimulator;
import org.carrel.feature.pools.web.MachinePages;
import org.carrel.feature.pools.web.MachineResources;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.WebServices;
import org.carrel.server.host.ServiceAccount;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Machines;
import org.carrel.session.agent.Agent;
import org.carrel.session.kind.RStudioDriver;
import org.carrel.web.page.MachineAppStarter;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.Tab;

/// Rents cloud machines, keeps some of them ready, and gives each user a machine of their own.
public final class PoolsFeature implements Feature, SimulationProvider {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(PoolSettings.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(
                new Subcommand("pools", CommandGroup.ADMINISTRATORS, 110, PoolsCommand::new),
                new Subcommand("pool", CommandGroup.ADMINISTRATORS, 120, PoolCommand::new),
                Subcommand.unlisted("inside", InsideCommand::new),
                Subcommand.unlisted("import pool-env", ImportPoolEnvCommand::new));
    }

    @Override
    public void prepareAsRoot(Settings settings, ServiceAccount account) throws IOException {
        if (settings.of(PoolSettings.SECTION).stream().anyMatch(pool -> !pool.demo())) MachineEngines.openEc2();
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        PoolCalls.addTo(protocol);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        PoolOverrides overrides = new PoolOverrides(node.store.map(PoolOverrides.TYPE));
        ReplicatedMap<Boolean> cleared = node.store.map(AccountPools.TYPE);
        if (!node.settings.of(PoolSettings.SECTION).isEmpty())
            node.extensions.provide(RightsByName.class, new MachineRights());
        return running -> {
            manageOwnPools(node, running, overrides);
            serveUsers(node, running, cleared);
        };
    }

    private static void manageOwnPools(NodeContext node, RunningNode running, PoolOverrides overrides)
            throws IOException {
        Agent agent = running.sessions().agent;
        List<PoolSettings> managed = LocalPools.managed(
                node.settings.of(PoolSettings.SECTION), node.clusterKey, running.cluster()::isGateway);
        if (!managed.isEmpty()) {
            Path directory = StateDirectory.NODE.in(node.settings);
            OrderKey key = LocalPools.orderKey(node.clusterKey, directory);
            // Import these overrides before the pools open. COMPAT(c597d6f5): Otherwise a pool that was drained under
            // an earlier Carrel version could launch machines.
            running.cluster()
                    .reconcileLegacyMetadata(new LegacyPoolOverrides(
                            overrides.records(),
                            managed.stream().map(PoolSettings::rules).toList(),
                            key,
                            agent));
            MachineRuns runs = node.extensions.require(MachineRuns.class);
            node.extensions.provide(
                    Pools.class, node.closer.add(new LocalPools(managed, directory, key, overrides, runs, node.time)));
        }
        ClusterPools.announce(managed, agent);
        List<Alert> alerts = LocalPools.alerts(node.settings.of(PoolSettings.SECTION), managed);
        node.extensions.provide(AlertSource.class, () -> alerts);
    }

    private static void serveUsers(NodeContext node, RunningNode running, ReplicatedMap<Boolean> cleared)
            throws IOException {
        ClusterServices cluster = running.cluster();
        ClusterPools pools = new ClusterPools(cluster.views, cluster.nodes);
        Pools ofUsers = new AccountPools(pools, node.users.registry, cleared);
        PoolMachineAdmission gate = node.closer.add(PoolMachineAdmission.open(
                cluster.admission,
                ofUsers,
                node.apps.kinds.rules(RStudioDriver.ID).withoutSignOn()));
        restrictToAudiences(gate, node);
        node.extensions.provide(Admission.class, gate);
        node.extensions.provide(Machines.class, gate);
        WebServices web = running.web();
        node.extensions.provide(
                MachineAppStarter.class, new MachinePages(web.responses, web.links, ofUsers, node.audit));
        web.addPages(pages(web.responses));
        web.addTab(Tab.admin("pools", 30).onlyFor(_ -> pools.hasPools()));
        web.addRoutes(new MachineResources(ofUsers, node.apps.catalog(), node.audit, web.eventStreams).routes());
        web.addRoutes(new PoolResources(pools, node.audit).routes());
        web.addCompatibilityApi(ArenaPoolApi.PATH::equals, _ -> new ArenaPoolApi(pools, node.audit));
    }

    private static void restrictToAudiences(PoolMachineAdmission gate, NodeContext node) throws IOException {
        LiveAppCatalog apps = node.apps.configured;
        PoolAudiences audiences =
                new PoolAudiences(StateDirectory.AUTH.in(node.settings).resolve("pool-audiences"));
        Runnable remember = () -> audiences.remember(apps.settings().catalog().machines());
        apps.onReload(remember);
        remember.run();
        gate.restrictTo((user, pool) ->
                AccessPolicy.mayUseMachine(user, audiences.of(pool, apps.machines()), node.users.statuses));
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        return List.of(PageRoutes.page("/pools", AccessRule.ADMIN_PAGE, responses.plainPage("pools")));
    }

    @Override
    public Optional<SimulationFinding> simulateSeries(long firstSeed, int seeds, PrintStream out) {
        return PoolSimulator.run(firstSeed, seeds, out);
    }

    @Override
    public void printBenchmark(PrintStream out) {
        out.println(ClassroomPoolBenchmark.TABLE_HEADER);
        ClassroomPoolBenchmark.table(1).forEach(out::println);
    }
}
