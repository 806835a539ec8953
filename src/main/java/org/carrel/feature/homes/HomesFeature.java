package org.carrel.feature.homes;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.base.AlertSource;
import org.carrel.base.Closer;
import org.carrel.base.file.FreeSpace;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.Views;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.Failovers;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.api.HomeAlerts;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.homes.api.HomeMobility;
import org.carrel.feature.homes.api.HomeMover;
import org.carrel.feature.homes.api.LastHomeNodes;
import org.carrel.feature.homes.api.ReplicaLocator;
import org.carrel.feature.homes.api.SnapshotStatus;
import org.carrel.feature.homes.api.StoredHomes;
import org.carrel.feature.homes.cli.HomeCommand;
import org.carrel.feature.homes.cli.HomeImportCommand;
import org.carrel.feature.homes.legacy.LegacyHomes;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.homes.service.ClusterReplicas;
import org.carrel.feature.homes.service.DiskReserve;
import org.carrel.feature.homes.service.FolderMoves;
import org.carrel.feature.homes.service.HomeCalls;
import org.carrel.feature.homes.service.HomeReconciler;
import org.carrel.feature.homes.service.HomeRecord;
import org.carrel.feature.homes.service.HomeRegistry;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.feature.homes.service.LocalHomeService;
import org.carrel.feature.homes.service.LocalHomes;
import org.carrel.feature.homes.service.LocalMovePlanner;
import org.carrel.feature.homes.service.LocalReplicaService;
import org.carrel.feature.homes.service.LocalSnapshots;
import org.carrel.feature.homes.service.MachineShutdown;
import org.carrel.feature.homes.service.MoveAdviser;
import org.carrel.feature.homes.service.MovePlanner;
import org.carrel.feature.homes.service.OtherNodesHomeProblems;
import org.carrel.feature.homes.service.RemoteDrainService;
import org.carrel.feature.homes.service.ReplicaCalls;
import org.carrel.feature.homes.service.ReplicaService;
import org.carrel.feature.homes.service.Replicator;
import org.carrel.feature.homes.service.UnflushedHomes;
import org.carrel.feature.homes.web.HomeMoveReport;
import org.carrel.feature.homes.web.HomeMoveResources;
import org.carrel.feature.homes.web.HomeResources;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.peer.legacy.LegacyHomeDigest;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.AppServices;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.HomeNodes;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.SessionServices;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.Homes;

/// Tracks which node stores each user's home directory, moves homes between nodes, and keeps replicas of them.
public final class HomesFeature implements Feature, StoredHomes, HomeNodes {
    /// How often a node checks its home directories if replication is off. A change to a user account triggers a
    /// check at once.
    private static final Duration CARETAKER_INTERVAL = Duration.ofMinutes(5);

    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(MoveSettings.SECTION, ReplicaSettings.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(
                new Subcommand("home", CommandGroup.ADMINISTRATORS, 80, HomeCommand::new),
                Subcommand.unlisted("home import", () -> new HomeImportCommand(features)));
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        HomeCalls.addTo(protocol);
        ReplicaCalls.addTo(protocol);
        RemoteDrainService.addTo(protocol);
        protocol.add(LegacyHomes.CALL);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        HomeRegistry registry = new HomeRegistry(node.settings.node().name(), node.store, node.users.registry);
        LegacyHomes legacyHomes = new LegacyHomes(registry, node.users.registry);
        node.legacy.add(legacyHomes);
        if (node.settings.storage().sharedHomes().isPresent()) {
            node.extensions.provide(HomeLocator.class, () -> HomeLocations.EMPTY);
            node.extensions.provide(LastHomeNodes.class, (_, _) -> true);
            node.extensions.provide(HomeGuard.class, HomeGuard.SHARED);
            return running -> startShared(node, running);
        }
        boolean isCopiedDisk = node.identity.flatMap(NodeIdentity::copiedFrom).isPresent();
        registry.followRenames(StateDirectory.HOME.in(node.settings), isCopiedDisk);
        LocalHomes homes = new LocalHomes(registry, key -> homeOwner(node.apps, key));
        homes.setStarting(true);
        node.extensions.provide(Homes.class, homes);
        node.extensions.provide(HomeGuard.class, homes);
        node.extensions.provide(HomeLocator.class, registry);
        node.extensions.provide(LastHomeNodes.class, registry::hadHome);
        node.extensions.provide(LegacyHomeDigest.class, legacyHomes::digest);
        Closer closer = new Closer();
        return new Startup() {
            /// The services must close after the peer port. Otherwise, another node could start a transfer
            /// that nothing ends.
            @Override
            public void attach(SessionServices sessions) {
                node.closer.add(closer);
                homes.followSessions(sessions.agent::homesOf);
                node.extensions.find(AttachedHomes.class).ifPresent(homes::follow);
            }

            @Override
            public void start(RunningNode running) {
                startLocal(node, closer, running, registry, homes);
            }
        };
    }

    /// Uses the whole catalog, because published apps can have storage too.
    private static Optional<Owner> homeOwner(AppServices apps, SessionKey key) {
        AppCatalog catalog = apps.catalog();
        return catalog.definition(key.app())
                .filter(app -> apps.kinds.keepsFiles(app) && !app.runsOnEngine())
                .flatMap(app -> app.storage().isPresent() ? catalog.storageOf(key) : Optional.of(key.owner()));
    }

    private static void startShared(NodeContext node, RunningNode running) {
        openCaretaker(node, node.closer, running.cluster().views, Optional.empty(), Optional.empty())
                .start();
        DrainSetup.startShared(node, running);
        addRoutes(node, running, Optional.empty());
        running.web().addRoutes(HomeMoveResources.ofSharedHomes().routes());
    }

    private static void startLocal(
            NodeContext node, Closer closer, RunningNode running, HomeRegistry registry, LocalHomes homes) {
        ClusterServices cluster = running.cluster();
        // COMPAT(0.17.0): Older nodes can list fewer home locations.
        registry.followOlderNodes(() -> MinimumVersion.V0_18.isMissedByANode(cluster.views.current()));
        ProcessLauncher launcher = node.apps.processLauncher;
        // If a session is running on this node, its home is on this node, regardless of what was recorded before the
        // last shutdown. A pod or job has no home here, even if its app has since been changed to `engine: local`.
        if (node.settings.node().engine().isEmpty())
            for (Session session : running.sessions().agent.current().sessions().values())
                if (session.state().isLive()) homes.recordAdopted(session.key());
        LocalHomeService service = closer.add(new LocalHomeService(
                homes, launcher.homes(), launcher.copies(), cluster.views, cluster.nodes, node.time));
        Optional<ReplicaLimits> limits = node.settings.of(ReplicaSettings.SECTION);
        Optional<LocalReplicaService> replicas = Optional.empty();
        if (limits.isPresent()
                && cluster.trust().isPresent()
                && cluster.roles().contains(Role.AGENT)
                && node.settings.node().engine().isEmpty())
            replicas = Optional.of(startReplication(node, closer, running, homes, service, limits.get()));
        else
            openCaretaker(node, closer, cluster.views, Optional.of(homes), Optional.empty())
                    .start();
        if (limits.isPresent())
            node.extensions.provide(
                    AlertSource.class, new OtherNodesHomeProblems(registry, cluster.views, cluster.nodes));
        if (limits.isPresent()) {
            Path directory = StateDirectory.HOME.in(node.settings);

            DiskReserve reserve = reserve(node, limits.get());
            LocalSnapshots.Parts parts = new LocalSnapshots.Parts(
                    homes, launcher.copies(), launcher.replicas(), limits.get(), reserve, cluster.views, node.time);
            LocalSnapshots snapshots = closer.add(new LocalSnapshots(parts, replicas, directory));
            node.extensions.provide(AlertSource.class, snapshots);
            node.extensions.provide(SnapshotStatus.class, snapshots);
            snapshots.start();
        }
        startAutomaticMoves(node, running, homes, service);
        homes.setStarting(false);
        node.extensions.provide(HomeService.class, service);
        node.extensions.provide(HomeMover.class, new FolderMoves(homes, service, launcher.copies(), node.time));
        DrainSetup.startLocal(node, closer, running, homes, replicas);
        replicas.ifPresent(it -> node.extensions.provide(ReplicaService.class, it));
        addRoutes(node, running, Optional.of(service));
        service.auditWith(node.audit);
        HomeMoveReport report = new HomeMoveReport(
                registry::all,
                registry.history()::all,
                node.extensions.require(HomeMobility.class)::reasonNotToMove,
                cluster.views,
                cluster.nodes);
        running.web().addRoutes(new HomeMoveResources(Optional.of(report)).routes());
    }

    private static void startAutomaticMoves(
            NodeContext node, RunningNode running, LocalHomes homes, LocalHomeService service) {
        ClusterServices cluster = running.cluster();
        BooleanSupplier isEnabled = () -> node.apps.configured.settings().of(MoveSettings.SECTION);
        long startBytes = node.settings.http().limits().diskReserveBytes();
        Path directory = node.apps.processLauncher.homesDirectory();
        // A new node can get a home before it has created the directory.
        service.configure(
                () -> FreeSpace.of(Files.exists(directory) ? directory : directory.resolveSibling("."), startBytes)
                        .spareBytes(),
                isEnabled);
        LocalMovePlanner planner =
                new LocalMovePlanner(homes, running.placements()::knownNodes, cluster.views, cluster.nodes, node.time);
        boolean hasReplicas = node.settings.of(ReplicaSettings.SECTION).isPresent();
        MoveAdviser adviser = new MoveAdviser(
                homes,
                planner,
                running.placements(),
                cluster.views,
                cluster.nodes,
                isEnabled,
                hasReplicas,
                owner -> node.settings.sessions().accounts().accountOf(owner).isPresent());
        node.extensions.provide(MovePlanner.class, planner);
        node.extensions.provide(HomeMobility.class, adviser);
        homes.adviseWith(adviser);
    }

    private static DiskReserve reserve(NodeContext node, ReplicaLimits limits) {
        return DiskReserve.of(
                node.apps.processLauncher.homesDirectory(),
                limits.freePercent(),
                node.settings.http().limits().diskReserveBytes());
    }

    private static LocalReplicaService startReplication(
            NodeContext node,
            Closer closer,
            RunningNode running,
            LocalHomes homes,
            LocalHomeService moves,
            ReplicaLimits limits) {
        ClusterServices cluster = running.cluster();
        NodeId id = cluster.trust().orElseThrow().node();
        StoredCopies copies = node.apps.processLauncher.copies();
        ReplicaFiles files = node.apps.processLauncher.replicas();
        Path directory = StateDirectory.HOME.in(node.settings);
        DiskReserve reserve = reserve(node, limits);
        LocalReplicaService replicas = closer.add(new LocalReplicaService(
                homes, id, copies, files, directory, limits, reserve, cluster.views, node.time, additions(node)));
        UnflushedHomes unflushed = new UnflushedHomes(
                directory.resolve("unflushed"), node.apps.processLauncher.bootStamp(), MachineShutdown::isUnderWay);
        Replicator replicator = closer.add(new Replicator(
                homes, replicas, copies, files, unflushed, id, limits, cluster.views, cluster.nodes, node.time));
        HomeReconciler caretaker =
                openCaretaker(node, closer, cluster.views, Optional.of(homes), Optional.of(replicator));
        node.extensions.provide(AlertSource.class, replicator);
        AlertSource sizeWarning = replicas::sizeWarning;
        node.extensions.provide(AlertSource.class, sizeWarning);
        running.sessions()
                .metrics
                .gauge(
                        "carrel.replica.age.seconds",
                        "Age of the last complete replica, for the home on this node whose replica is oldest",
                        Map.of(),
                        replicator::oldestReplicaSeconds);
        replicas.start(() -> Stream.<AlertSource>concat(
                        Stream.of(caretaker, replicator), node.extensions.all(HomeAlerts.class).stream())
                .flatMap(source -> source.activeAlerts().stream())
                .toList());
        moves.replicateWith(replicator);
        replicator.start();
        caretaker.start();
        return replicas;
    }

    private static HomeReconciler openCaretaker(
            NodeContext node, Closer closer, Views views, Optional<LocalHomes> homes, Optional<Replicator> replicator) {
        StoredCopies copies = node.apps.processLauncher.copies();
        HomeReconciler.Parts parts = new HomeReconciler.Parts(
                node.settings.node().name(),
                homes,
                replicator,
                node.users.registry,
                copies,
                views,
                node.time,
                additions(node));
        Duration interval = replicator
                .flatMap(_ -> node.settings.of(ReplicaSettings.SECTION))
                .map(Replicator::interval)
                .orElse(CARETAKER_INTERVAL);
        HomeReconciler caretaker = closer.add(new HomeReconciler(parts, interval));
        node.extensions.provide(AlertSource.class, caretaker);
        return caretaker;
    }

    private static HomeAdditions additions(NodeContext node) {
        return node.extensions.find(HomeAdditions.class).orElse(HomeAdditions.UNWATCHED);
    }

    private static void addRoutes(NodeContext node, RunningNode running, Optional<HomeService> service) {
        Views views = running.cluster().views;
        Nodes nodes = running.cluster().nodes;
        ClusterReplicas replicas = new ClusterReplicas(
                views, nodes, node.settings.of(ReplicaSettings.SECTION).isPresent());
        node.extensions.provide(ReplicaLocator.class, replicas);
        node.extensions.provide(Failovers.class, replicas);
        HomeResources.Preparation preparation = user -> prepareHome(node, running.cluster(), user);
        HomeResources resources =
                new HomeResources(service, replicas, preparation, nodes, views, node.users::canSignIn, node.audit);
        running.web().addRoutes(resources.routes());
    }

    private static void prepareHome(NodeContext node, ClusterServices cluster, Owner user)
            throws IOException, InterruptedException {
        if (!cluster.roles().contains(Role.AGENT)
                || node.settings.node().engine().isPresent())
            throw new IOException(node.settings.node().name() + " stores no home directories; use another node");
        try (Closeable _ = node.extensions.require(HomeGuard.class).use(user, true)) {
            node.apps.processLauncher.awaitHome(user);
        } catch (LaunchException unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        }
    }

    @Override
    public List<NodeName> otherHomeNodes(Settings settings) throws IOException {
        return storedLocations(settings).entries().values().stream()
                .map(HomeLocations.Entry::node)
                .filter(node -> !node.equals(settings.node().name()))
                .distinct()
                .toList();
    }

    @Override
    public List<Path> locationFiles(Path state) {
        return List.of(
                StateDirectory.HOME.in(state).resolve("book"),
                StateDirectory.STORE.in(state).resolve(HomeRecord.TYPE.name() + ".jsonl"));
    }

    @Override
    public void takeOver(Settings settings, Set<NodeName> others) throws IOException {
        HomeRegistry.takeOver(StateDirectory.HOME.in(settings), others);
    }

    @Override
    public void mergeLocations(Settings settings, HomeLocations locations) throws IOException {
        Map<String, HomeRecord> records = new HashMap<>();
        locations.entries().forEach((user, entry) -> records.put(user.value(), HomeRecord.of(entry)));
        try (ReplicatedStore store = ReplicatedStore.open(StateDirectory.STORE.in(settings), InstantSource.system())) {
            store.map(HomeRecord.TYPE).merge(records);
        }
    }

    @Override
    public HomeLocations storedLocations(Settings settings) throws IOException {
        Map<String, HomeRecord> records = new HashMap<>();
        try (ReplicatedStore store = ReplicatedStore.open(StateDirectory.STORE.in(settings), InstantSource.system())) {
            records.putAll(store.map(HomeRecord.TYPE).all());
        }
        LegacyHomes.storedIn(settings.stateDirectory())
                .entries()
                .forEach((user, entry) -> records.merge(user.value(), HomeRecord.of(entry), HomeRecord.TYPE.merge()));
        return HomeRecord.locations(records);
    }
}
