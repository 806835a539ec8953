package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.Loop;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.WaitingNodes;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.ContentPeers;
import org.carrel.cluster.content.ContentSource;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.Conflicts;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.Digest;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.App;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.content.RetryPace;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.Requirements;
import org.carrel.session.StartResult;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TarGz;
import org.carrel.support.TestClock;
import org.carrel.support.TestJoins;
import org.carrel.support.TestMembers;
import org.carrel.support.TestRequest;

/// An in-process cluster that uses the real publishing components, but simulates R, sessions and the network.
///
/// An app fails to start if its `app.R` contains "stop". An app depends on a package if its `app.R` contains "library".
final class PublishingFixture implements AutoCloseable {
    static final Digest KEY = ArchiveStore.digest("a package");

    final TestClock clock = new TestClock();
    final List<Machine> machines = new CopyOnWriteArrayList<>();
    private final Stores.Followers followers = new Stores.Followers();
    final List<Audit.Entry> audit = new CopyOnWriteArrayList<>();
    final FakeAgent configuredApps = new FakeAgent(10);
    final ChangingAccounts accounts = new ChangingAccounts();
    final Map<UserId, UserStatus> users = new ConcurrentHashMap<>();
    /// The setting `publishing.content-keys`.
    volatile boolean allowsKeys = true;

    final AtomicInteger installed = new AtomicInteger();
    /// The kind of every uploaded bundle.
    volatile String mode = "shiny";
    /// The deadlines of the environment builds that have started.
    final List<Instant> deadlines = new CopyOnWriteArrayList<>();
    /// Builds block until this latch is released.
    volatile CountDownLatch buildLatch = new CountDownLatch(0);
    /// The setting `publishing.visitors`, which a node reads when it starts.
    Optional<Visitors> visitors = Optional.empty();
    /// The runtime settings of the releases that are built next.
    volatile Map<String, String> runtime = Map.of();

    private final Map<Integer, MemoryDisk> disks = new HashMap<>();
    private final Path directory;
    private final boolean pathMode;

    PublishingFixture(Path directory, int count, boolean pathMode) throws IOException {
        this.directory = directory;
        this.pathMode = pathMode;
        for (int i = 1; i <= count; i++) machines.add(new Machine(i));
    }

    Machine node(int number) {
        return machines.get(number - 1);
    }

    /// Restarts the node and keeps the contents of its disk.
    void restart(int number) throws IOException {
        node(number).close();
        machines.set(number - 1, new Machine(number));
    }

    MemoryDisk disk(int number) {
        return disks.computeIfAbsent(number, _ -> new MemoryDisk());
    }

    /// Replicates the stores of all nodes that are not partitioned. This also happens before and after every
    /// request.
    void replicate() {
        followers.exchange(machines.stream()
                .filter(it -> !it.isPartitioned)
                .map(it -> it.store)
                .toArray(ReplicatedStore[]::new));
    }

    private Publishing replicating(Publishing real) {
        return (Publishing) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Publishing.class}, (_, method, arguments) -> {
                    replicate();
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    } finally {
                        replicate();
                    }
                });
    }

    static Publishing.Actor asker(String user, String... groups) {
        Set<Scope> scopes = List.of(groups).contains("admin") ? Set.of(Scope.USE, Scope.ADMIN) : Set.of(Scope.USE);
        return new Publishing.Actor(
                new Principal(new UserId(user), Set.of(groups), scopes),
                TestRequest.get("/").head());
    }

    private static PublishingRules rulesWithSize(long bytes) {
        PublishingRules it = PublishingRules.DEFAULT;
        return new PublishingRules(
                it.publishers(), it.visitors(), it.sessions(), bytes, it.builds(), it.apis(), it.contentKeys());
    }

    static InputStream bundle(String code) throws IOException {
        return new ByteArrayInputStream(
                new TarGz().file("manifest.json", "{}").file("app.R", code).bytes());
    }

    final class Machine implements Toolchain, Views, AutoCloseable {
        final int number;
        final ReplicatedStore store;
        final Conflicts conflicts;
        final PublishedAppStore appStore;
        final ItemOptions options;
        final SharedContent archives;
        final AppDetailsStore details;
        final UploadedFiles uploads;
        final PinRetention pinRetention;
        final Pins pins;
        final ReleaseFiles files;
        final PublishedCatalog catalog;
        final LocalPublishService service;
        final Publishing publishing;
        final ItemRights items;
        final EnvironmentBuilder environments;
        final TestJoins joins = new TestJoins();
        private final Nodes nodes =
                new WaitingNodes(this::at, this::current, joins.joinWait(this::current, InstantSource.system()));
        final PublishPeers others = new PublishPeers(() -> new ContentPeers(this::current, nodes, List::of));
        final FakeAgent agent = new FakeAgent(100);
        /// Whether the node is partitioned from all other nodes.
        volatile boolean isPartitioned;
        /// Whether the other nodes have marked this node as unreachable.
        volatile boolean isUnreachable;

        volatile boolean hasEngine;
        volatile boolean isOld;
        volatile boolean hasReported = true;
        volatile Optional<String> objection = Optional.empty();
        private final Deployments deployments;
        private final Loop changes;
        private Set<Path> used = Set.of();

        Machine(int number) throws IOException {
            this.number = number;
            Path state = directory.resolve("n" + number);
            PublishingRules rules = rulesWithSize(4 << 20);
            NodeName name = new NodeName("n" + number);

            store = Stores.on(disk(number), clock);
            conflicts = Conflicts.watch(store);
            appStore = new PublishedAppStore(store.map(PublishedAppStore.TYPE), accounts);
            options = new ItemOptions(appStore, store.map(ItemOptions.TYPE));
            archives = new SharedContent(
                    ContentArea.ARCHIVES, new ArchiveStore(state.resolve("archives"), 0), others.peers(), clock);
            details = new AppDetailsStore(store.map(AppDetailsStore.TYPE), appStore, archives);
            uploads = new UploadedFiles(appStore, details, archives, others);
            files = new ReleaseFiles(state.resolve("published"), archives, rules.sizeBytes(), clock);
            ReleaseInstaller installer = new ReleaseInstaller(archives, files, this);
            catalog = new PublishedCatalog(new PublishedCatalog.Parts(
                    configuredApps, appStore, details, files, installer, this, rules, _ -> Set.of(), pathMode));
            TrialStart trial = new TrialStart(catalog, this::startSession, agent, clock);
            service = new LocalPublishService(
                    installer,
                    new BuildRunner(new BuildRunner.Parts(
                            name,
                            archives,
                            files,
                            this,
                            trial,
                            (_, _, _, _, context) -> context,
                            others,
                            rules,
                            clock,
                            new BackgroundQueue())));
            environments = new EnvironmentBuilder(
                    new EnvironmentBuilder.Parts(true, archives, files, installer, others, rules, clock));
            var releases = new PublishedReleases(new PublishedReleases.Parts(appStore, files, installer, others, true));
            releases.addTo(archives);
            environments.retained().addTo(archives);
            archives.add(
                    "unpacked",
                    RetryPace.STEADY,
                    new ReleaseCleanup(releases, environments.retained(), archives, files, installer, () -> used));
            changes = Loop.onDemand("changes", Duration.ofSeconds(1), () -> {
                new ObsoleteAppSessions(catalog, agent, agent).run();
                return false;
            });
            appStore.onChange(changes::request);
            SynchronousAppStore shared = new SynchronousAppStore(appStore, others);
            pinRetention = new PinRetention(appStore, store, options, archives);
            pins = new Pins(appStore, store.map(Pins.TYPE), pinRetention, options);
            deployments = new Deployments(new Deployments.Parts(
                    name, true, shared, new LiveDeployments(appStore, store), pinRetention, archives, rules, clock));
            PublicApps publicApps = new PublicApps(appStore, store.map(PublicApps.TYPE), options, visitors);
            publicApps.closeUnlessAllowed(audit::add);
            items = new ItemRights(
                    appStore,
                    options,
                    (user, _) -> users.getOrDefault(user, new UserStatus.Unknown()),
                    () -> allowsKeys);
            publishing = replicating(new PublishedApps(
                    shared,
                    catalog,
                    publicApps,
                    pins,
                    items,
                    archives,
                    this,
                    deployments,
                    agent,
                    new PublishedApps.Policy(rules, _ -> true, () -> true, pathMode),
                    audit::add,
                    clock));
        }

        /// Runs the cleanup at a time when every file is old.
        void sweep(Set<Path> usedBySessions) throws Exception {
            // A round that began while a release was still needed would install it again.
            Await.until("nothing is being installed", archives::isIdle);
            used = usedBySessions;
            archives.allowCleanup();
            archives.cleanUp(Instant.MAX);
        }

        /// Returns the contents of the `app.R` that a session with this key would run on this node.
        String code(SessionKey key) throws IOException, InterruptedException {
            App app = catalog.find(key).orElseThrow().app();
            assertThat(catalog.awaitFiles(app.launching().published().orElseThrow(), Duration.ofSeconds(20)))
                    .isTrue();
            return Files.readString(Path.of(app.directory().orElseThrow(), "app.R"));
        }

        private StartResult startSession(SessionKey key, RequestId once) throws InterruptedException {
            agent.offer(catalog.find(key).orElseThrow().app(), Optional.empty());
            StartResult result = agent.startSession(key, once);
            SessionId id = ((StartResult.Granted) result).session().id();
            try {
                String code = code(key);
                if (!code.contains("stop")) agent.ready(id);
                else
                    agent.end(
                            id,
                            new End.Failed(
                                    Message.plain("it ended"),
                                    List.of("Error in eval() :", "  " + code, "Execution halted")));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
            return result;
        }

        private Node at(NodeName name) {
            int other = Integer.parseInt(name.value().substring(1));
            return new FakeNode() {
                @Override
                public <T> T api(Class<T> type) throws IOException {
                    if (type != ContentSource.class) return super.api(type);
                    if (isPartitioned || node(other).isPartitioned) throw new IOException("not responding");
                    ContentSource source =
                            (_, digest, offset) -> node(other).archives.local().piece(digest, offset);
                    return type.cast(source);
                }

                @Override
                public PublishService publishing() {
                    return (PublishService) Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {PublishService.class},
                            (_, method, arguments) -> {
                                if (other != number && (isPartitioned || node(other).isPartitioned))
                                    throw new IOException("silent");
                                try {
                                    return method.invoke(node(other).service, arguments);
                                } catch (InvocationTargetException thrown) {
                                    throw thrown.getCause();
                                }
                            });
                }
            };
        }

        @Override
        public View current() {
            Map<NodeName, OtherNode> others = new HashMap<>();
            for (Machine one : machines)
                if (one.number != number) others.put(one.asOtherNode().name(), one.asSeenByOthers());
            return new View(
                    0,
                    agent.current().sessions(),
                    Map.of(),
                    List.of(asOtherNode().hint().orElseThrow().facts()),
                    others);
        }

        private OtherNode asSeenByOthers() {
            OtherNode it = asOtherNode();
            return new OtherNode(
                    it.id(),
                    it.name(),
                    it.address(),
                    it.state(),
                    it.phi(),
                    it.hint().filter(_ -> hasReported));
        }

        private OtherNode asOtherNode() {
            if (isOld) return TestMembers.withVersion(number, "0.10.0");
            if (hasEngine) return TestMembers.withEngine(number);
            return TestMembers.node(
                    number, isUnreachable ? OtherNode.State.UNREACHABLE : OtherNode.State.UP, 1, Metadata.NONE);
        }

        @Override
        public Feed<View> follow() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<String> toolVersions(String tool) {
            return tool.equals("python") ? List.of("3.9.0", "3.1" + number + ".0") : List.of();
        }

        @Override
        public Requirements inspect(byte[] manifest) {
            return new Requirements(mode, "", "");
        }

        @Override
        public boolean isPin(byte[] manifest) {
            return runtime.containsKey(Release.PIN);
        }

        @Override
        public Optional<String> buildProblem(Requirements requirements) {
            return objection;
        }

        @Override
        public Release build(BuildContext site) throws IOException, InterruptedException, PublishRefusal {
            site.log()
                    .output("installing with "
                            + site.secrets().values().stream()
                                    .map(SecretValue::value)
                                    .toList());
            if (!runtime.containsKey(Release.PIN)) buildLatch.await();
            List<InstalledPackage> packages = new ArrayList<>();
            if (Files.readString(files.tree(site.bundle()).resolve("app.R")).contains("library")) {
                if (files.cached(KEY).isEmpty()) files.cache(KEY, install());
                packages.add(new InstalledPackage("tides", "1.0", KEY, files.cached(KEY)));
            }
            return new Release(site.bundle(), files.storePackageList(packages), runtime);
        }

        @Override
        public Optional<String> environmentProblem(Language language, Optional<String> version) {
            return objection;
        }

        @Override
        public Release buildEnvironment(BuildContext context, Language language, Optional<String> version)
                throws IOException, InterruptedException, PublishRefusal {
            deadlines.add(context.deadline());
            buildLatch.await();
            var tides = new InstalledPackage("tides", "1.0", KEY, Optional.of(install()));
            return new Release(
                    context.bundle(), files.storePackageList(List.of(tides)), Map.of(Release.LIBRARY_LINK, "r-4.2"));
        }

        /// Creates a package archive of random data, so that it is larger than one transfer chunk even after
        /// compression.
        private Digest install() throws IOException, PublishRefusal {
            byte[] noise = new byte[ArchiveStore.MAX_PIECE_BYTES * 3 / 2];
            new Random(installed.incrementAndGet()).nextBytes(noise);
            Path outlet = files.createOutputFile();
            Files.write(
                    outlet,
                    new TarGz()
                            .file("tides/DESCRIPTION", Base64.getEncoder().encodeToString(noise))
                            .bytes());
            return files.storeOutput(outlet);
        }

        @Override
        public Optional<String> runProblem(Release release, List<InstalledPackage> packages) {
            return objection;
        }

        @Override
        public Command command(Release release, Path app, Path library) {
            return new Command(
                    new KindId("shiny"), List.of(), Map.of("R_LIBS", library.toString()), OptionalLong.empty());
        }

        @Override
        public void close() {
            deployments.close();
            changes.close();
            archives.close();
            service.builds().close();
            service.installer().close();
            store.close();
        }
    }

    @Override
    public void close() {
        machines.forEach(Machine::close);
    }
}
