package org.carrel.feature.homes;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Closer;
import org.carrel.base.Troubles;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.legacy.LegacyBridge;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.Views;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.legacy.LegacyHomes;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.homes.service.HomeCaretaker;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.HomeRecord;
import org.carrel.feature.homes.service.HomeRegistry;
import org.carrel.feature.homes.service.LocalHomes;
import org.carrel.feature.homes.service.OtherNodesHomeProblems;
import org.carrel.feature.homes.service.OwnDesk;
import org.carrel.feature.homes.service.OwnReplicas;
import org.carrel.feature.homes.service.ReplicaDesk;
import org.carrel.feature.homes.service.Replicator;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.server.KindRegistry;
import org.carrel.server.Launchers;
import org.carrel.server.StateDirectory;
import org.carrel.session.Homes;
import org.carrel.session.agent.Agent;

/// Opens this node's parts for users' homes. Every node has its own homes, unless the settings say that they are
/// shared.
public final class HomesFeature implements AutoCloseable {
    /// Between the caretaker's rounds where nothing is replicated. A change of an account starts a round at once.
    private static final Duration CARETAKER_INTERVAL = Duration.ofMinutes(5);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Settings settings;
    private final Accounts accounts;
    private final HomeRegistry registry;
    private final LegacyHomes legacyHomes;
    private final Optional<LocalHomes> local;
    private Optional<HomeDesk> desk = Optional.empty();
    private Optional<OwnReplicas> replicas = Optional.empty();
    private Troubles troubles = List::of;

    /// @param isCopied the disk is a copy of another node's disk
    public HomesFeature(
            Settings settings,
            boolean isCopied,
            ReplicatedStore store,
            LegacyBridge legacy,
            Accounts accounts,
            Function<SessionKey, Optional<Owner>> homeOwner)
            throws IOException {
        this.settings = settings;
        this.accounts = accounts;
        this.registry = new HomeRegistry(settings.node().name(), store, accounts);
        this.legacyHomes = new LegacyHomes(registry, accounts);
        legacy.add(legacyHomes);
        if (settings.sharedHomes().isPresent()) local = Optional.empty();
        else {
            registry.followRenames(Launchers.homeDirectory(settings), isCopied);
            local = Optional.of(new LocalHomes(registry, homeOwner));
            local.get().setStarting(true);
        }
    }

    public static Function<SessionKey, Optional<Owner>> homeOwner(AppCatalog appCatalog, KindRegistry plugIns) {
        return key -> appCatalog
                .find(key.app())
                .map(AppCatalog.Entry::app)
                .filter(plugIns::keepsFiles)
                .flatMap(app -> app.storage().isPresent() ? appCatalog.storageOf(key) : Optional.of(key.owner()));
    }

    /// Reads the locations of homes from a state directory that no server is using, whichever version wrote it.
    public static HomeLocations storedLocations(Settings settings) throws IOException {
        Map<String, HomeRecord> records = new HashMap<>();
        try (ReplicatedStore store = ReplicatedStore.open(StateDirectory.STORE.in(settings), InstantSource.system())) {
            records.putAll(store.map(HomeRecord.TYPE).all());
        }
        LegacyHomes.storedIn(settings.stateDirectory())
                .entries()
                .forEach((user, entry) -> records.merge(user.value(), HomeRecord.of(entry), HomeRecord.TYPE.merge()));
        return HomeRecord.locations(records);
    }

    public Homes homes() {
        return local.<Homes>map(it -> it).orElse(Homes.SHARED);
    }

    /// For nodes with an earlier version; empty if homes are shared.
    public String digest() {
        return local.isPresent() ? legacyHomes.digest() : "";
    }

    /// Empty if homes are shared.
    public HomeLocations book() {
        return local.isPresent() ? registry.all() : HomeLocations.EMPTY;
    }

    /// Starts moving, replicating and looking after the homes.
    /// @param agentId this node's id, if it is an agent in a cluster
    public void serve(
            Agent agent,
            ProcessLauncher launcher,
            Optional<NodeId> agentId,
            Nodes nodes,
            Views views,
            InstantSource time) {
        Optional<Replicator> replicator = Optional.empty();
        if (local.isPresent()) {
            // A session that is running here has its files here, whatever was recorded before the last stop.
            for (Session session : agent.current().sessions().values())
                if (session.state().isLive()) local.get().began(session.key());
            desk = Optional.of(open(
                    new OwnDesk(local.get(), launcher.homes().orElseThrow(), launcher.copies(), views, nodes, time)));
            if (agentId.isPresent() && settings.replicas().isPresent())
                replicator = Optional.of(replicator(agentId.get(), launcher, nodes, views, time));
        }
        HomeCaretaker caretaker = open(new HomeCaretaker(
                new HomeCaretaker.Parts(
                        settings.node().name(), local, replicator, accounts, launcher.copies(), views, time),
                replicator
                        .flatMap(_ -> settings.replicas())
                        .map(Replicator::interval)
                        .orElse(CARETAKER_INTERVAL)));
        Troubles own = both(caretaker, replicator.<Troubles>map(it -> it).orElse(List::of));
        troubles = local.isPresent() && settings.replicas().isPresent()
                ? both(own, new OtherNodesHomeProblems(registry, views, nodes))
                : own;
        replicas.ifPresent(it -> it.start(own));
        replicator.ifPresent(Replicator::start);
        caretaker.start();
        local.ifPresent(it -> it.setStarting(false));
    }

    private Replicator replicator(NodeId me, ProcessLauncher launcher, Nodes nodes, Views views, InstantSource time) {
        ReplicaLimits limits = settings.replicas().orElseThrow();
        ReplicaFiles files = launcher.replicas().orElseThrow();
        LocalHomes homes = local.orElseThrow();
        OwnReplicas own = open(new OwnReplicas(
                homes, me, launcher.copies(), files, Launchers.homeDirectory(settings), limits, views, time));
        replicas = Optional.of(own);
        return open(new Replicator(homes, own, launcher.copies(), files, me, limits, views, nodes, time));
    }

    private static Troubles both(Troubles first, Troubles second) {
        return () -> Stream.concat(first.present().stream(), second.present().stream())
                .toList();
    }

    /// Empty if homes are shared.
    public Optional<HomeDesk> desk() {
        return desk;
    }

    /// Empty if this node stores no replicas.
    public Optional<ReplicaDesk> replicas() {
        return replicas.map(it -> it);
    }

    public Troubles troubles() {
        return troubles;
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.push(part);
        return part;
    }

    @Override
    public void close() {
        Closer failures = new Closer("closing");
        while (!opened.isEmpty()) failures.run(opened.pop()::close);
        failures.report();
    }
}
