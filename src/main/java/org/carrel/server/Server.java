package org.carrel.server;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.OidcProviders;
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.ProviderSignIn;
import org.carrel.auth.SubjectLookup;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.FileAuthenticator;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.header.HeaderProviders;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.auth.registry.NamesElsewhere;
import org.carrel.auth.registry.ProviderEnrolments;
import org.carrel.auth.registry.ProviderWatch;
import org.carrel.auth.registry.UserDesk;
import org.carrel.auth.registry.UserRegister;
import org.carrel.base.Closer;
import org.carrel.base.ProgramVersion;
import org.carrel.base.Troubles;
import org.carrel.base.audit.AuditLog;
import org.carrel.server.metrics.Metrics;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.History;
import org.carrel.cluster.Members;
import org.carrel.cluster.legacy.LegacyBridge;
import org.carrel.cluster.legacy.LegacyCredentials;
import org.carrel.cluster.legacy.LegacyGrants;
import org.carrel.cluster.legacy.LegacyMetadata;
import org.carrel.cluster.legacy.LegacyUids;
import org.carrel.cluster.legacy.LegacyUsers;
import org.carrel.cluster.membership.Membership;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.config.Configuration;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.alerts.Notifier;
import org.carrel.feature.alerts.AlertsFeature;
import org.carrel.feature.backup.service.NodeBackupSource;
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.feature.compat.maat.MaatPort;
import org.carrel.feature.compat.picluster.NodeTable;
import org.carrel.feature.compat.picluster.PiClusterFace;
import org.carrel.feature.compat.picluster.ResponseFormat;
import org.carrel.feature.compat.shinyproxy.SessionOutfit;
import org.carrel.feature.compat.shinyproxy.ShinyProxyFace;
import org.carrel.feature.courses.CourseCatalog;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.courses.Courses;
import org.carrel.feature.courses.LegacyCourses;
import org.carrel.feature.courses.model.CourseRecord;
import org.carrel.feature.fronts.service.FrontGauges;
import org.carrel.feature.fronts.service.Fronts;
import org.carrel.feature.homes.HomesFeature;
import org.carrel.feature.homes.service.ClusterReplicas;
import org.carrel.feature.notices.Announcement;
import org.carrel.feature.notices.LegacyNotice;
import org.carrel.feature.notices.NoticeBoard;
import org.carrel.feature.pools.LocalPools;
import org.carrel.feature.pools.arena.PoolFace;
import org.carrel.feature.pools.legacy.LegacyPoolOverrides;
import org.carrel.feature.pools.service.MachineGate;
import org.carrel.feature.pools.service.PoolOverrides;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.PoolsOfAll;
import org.carrel.feature.publishing.PublishingFeature;
import org.carrel.feature.publishing.connect.ConnectFace;
import org.carrel.feature.publishing.legacy.LegacyApps;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.service.OwnPublishDesk;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.usage.AllLedgers;
import org.carrel.feature.usage.UsageDesk;
import org.carrel.feature.usage.UsageLedger;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.users.InvitationMail;
import org.carrel.feature.users.UserInvitations;
import org.carrel.feature.users.Users;
import org.carrel.gateway.CountingMetrics;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.restart.Listening;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.launch.Launcher;
import org.carrel.launch.docker.DockerLauncher;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.server.health.AbsentNodeTroubles;
import org.carrel.server.health.ClockTroubles;
import org.carrel.server.health.DifferingUsers;
import org.carrel.server.health.FailedStarts;
import org.carrel.server.health.NodeTroubles;
import org.carrel.server.health.OverloadedNodes;
import org.carrel.server.metrics.CountingStarts;
import org.carrel.server.metrics.OpsHandler;
import org.carrel.server.metrics.SessionTally;
import org.carrel.server.metrics.TrafficGauges;
import org.carrel.session.SessionExtras;
import org.carrel.session.Starts;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.AppSources;
import org.carrel.session.agent.ChildKeeper;
import org.carrel.session.agent.EndedLogs;
import org.carrel.session.agent.PageErrorMonitor;
import org.carrel.session.agent.SteadyClock;
import org.carrel.session.history.SessionEntries;
import org.carrel.session.history.SessionHistory;
import org.carrel.session.kind.RStudioDriver;
import org.carrel.session.placement.AccountStarts;
import org.carrel.session.placement.GrantStore;
import org.carrel.session.placement.NodeAnswers;
import org.carrel.session.placement.Placements;
import org.carrel.web.page.AuthFaces;
import org.carrel.web.page.ElsewhereRule;
import org.carrel.web.page.PortalPages;
import org.carrel.web.page.PortalSettings;
import org.carrel.web.rest.Api;
import org.carrel.web.rest.NodeMapper;
import org.carrel.web.rest.NodeTimeline;
import org.carrel.web.rest.PortalAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Everything that runs in one program, opened in the order of need: agent (adopts what runs), door, gateway,
/// membership. Closing is the same list backwards; sessions stay. The agent comes as late as it can, because as
/// root it waits for the starter.
public final class Server implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Server.class);
    /// Whoever connects waits meanwhile. Enough for two handshakes with a node that stands still.
    private static final Duration OTHERS_PATIENCE = Duration.ofSeconds(15);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Settings settings;
    private final SettingsMapping settingsMapping;
    private final Addresses fixed;
    private final InstantSource time = SteadyClock.from(InstantSource.system());
    private final KindRegistry plugIns;
    private final AuditLog audit;
    private final ReplicatedStore store;
    private final LegacyBridge legacy;
    private final Accounts accounts;
    private final UsersFile usersFile;
    private final UserRegister register;
    /// of the file first, then of the register
    private final UserDirectory users;
    private final UserStatuses statuses;
    private final ProviderEnrolments enrolments;
    private final Auth auth;
    private final Users administered;
    private final ProviderWatch providerWatch;
    private final ProviderSignIn providers;
    private final LiveAppCatalog catalogue;
    private final AppSources sources;
    private final PublishingFeature published;
    private final Publishing publishing;
    private final CourseStore courses;
    /// with their files, and as courses want them
    private final AppCatalog offered;
    private final Agent agent;
    private final PageErrorStore pageErrors;
    private final Metrics metrics;
    private final UsageLedger ledger;
    private final HomesFeature homes;
    private final NodeBackupSource backups;
    private final LocalNode here;
    private final NoticeBoard notices;
    private final GrantStore grants;
    private final PoolOverrides poolOverrides;
    private final ClusterServices cluster;
    private final OtherUsersFiles otherUsersFiles;
    private final AllLedgers ledgers;
    private final Placements placements;
    private final Starts starts;
    private final Fronts fronts;
    private final Pools pools;
    private final MachineGate machines;
    private final Gateway gateway;
    private volatile Optional<ClusterMembership> membership = Optional.empty();

    /// Doesn't accept yet; see `accept`.
    /// @param launchers start sessions; not closed with the server
    /// @param clusterKey where this node is one of several
    /// @param listening sockets that are there already, the server's from now on
    public static Server open(
            Settings settings,
            Configuration configuration,
            KindRegistry plugIns,
            Launchers launchers,
            Optional<ClusterKey> clusterKey,
            List<Listening> listening)
            throws IOException {
        return new Server(settings, configuration, plugIns, launchers, clusterKey, listening);
    }

    private Server(
            Settings settings,
            Configuration configuration,
            KindRegistry plugIns,
            Launchers launchers,
            Optional<ClusterKey> clusterKey,
            List<Listening> listening)
            throws IOException {
        this.settings = settings;
        this.settingsMapping = new SettingsMapping(settings);
        this.plugIns = plugIns;
        this.fixed = settingsMapping.addresses();
        Thread.ofPlatform().daemon().name("gateway-ahead").start(Gateway::prepare);
        try {
            audit = open(AuditLog.open(Launchers.auditDirectory(settings), time));
            store = open(ReplicatedStore.open(Launchers.storeDirectory(settings), time));
            legacy = open(new LegacyBridge(settings.stateDirectory()));

            usersFile = open(UsersFile.open(settings.usersFile()));
            register = new UserRegister(store, time);
            accounts = register;
            legacy.add(new LegacyUsers(store, register));
            register.follow(usersFile);
            legacy.add(new LegacyUids(register));
            users = usersFile.or(register);
            statuses = new UserStatuses(accounts, this::statusOf, users::version);
            enrolments = new ProviderEnrolments(
                    register,
                    usersFile,
                    this::standingElsewhere,
                    settings.providers().stream()
                            .collect(Collectors.toMap(ProviderSettings::id, ProviderSettings::groups)),
                    time);
            List<PasswordProvider> directories = launchers.passwordProviders().open(time);
            HeaderProviders proxies = new HeaderProviders(settings.providers());
            UserDesk desk = new UserDesk(
                    register,
                    usersFile,
                    this::standingElsewhere,
                    proxies.ids(),
                    OidcProviders.ids(settings.providers()));
            auth = Auth.open(
                    Launchers.authDirectory(settings),
                    store,
                    accounts,
                    clusterKey.flatMap(key -> key.derived(ClusterServices.COOKIES)),
                    users,
                    Stream.concat(
                                    Stream.of(new FileAuthenticator(
                                            usersFile, register::byPassword, desk::mustSignInAtProvider)),
                                    directories.stream())
                            .toList(),
                    enrolments,
                    proxies,
                    time,
                    audit);
            legacy.add(new LegacyCredentials(store, auth, accounts, time));
            // not the steady one: a clock that was put right since the start would still be called wrong
            InstantSource wallTime = InstantSource.system();
            providers = auth.signInAt(OidcProviders.open(settings.providers(), settings.portal(), wallTime), wallTime);

            administered = new Users(
                    desk,
                    usersFile::accounts,
                    usersFile,
                    new UserInvitations(auth.signer(), desk, auth.groupInvitations(), this::hasRightsByName, time),
                    InvitationMail.post(settings),
                    auth::signOutEverywhere);

            ProcessLauncher launcher = open(launchers.launcher());
            launcher.identifyUsersWith(accounts);
            List<Launcher> all = List.of(
                    launcher,
                    launcher.attaching(),
                    open(new DockerLauncher(launcher, settings.node().docker().login())));
            catalogue = open(LiveAppCatalog.open(
                    configuration, settings, app -> plugIns.obstacle(app, all), users::groupsOf, time, audit));
            sources = open(AppSources.open(
                    catalogue,
                    launcher,
                    app -> plugIns.obstacle(app, all),
                    settings.node().labels(),
                    Launchers.agentDirectory(settings).resolve("fetches"),
                    settings.runDirectory()));

            ReplicatedMap<AppRecord> apps = store.map(PublishedAppStore.TYPE);
            LegacyApps legacyApps = new LegacyApps(store, apps, accounts);
            legacy.add(legacyApps);
            legacyApps.eraseRetiredFilesOfDeletedApps(settings.stateDirectory());
            published = open(new PublishingFeature(
                    settings, sources, launcher, new PublishedAppStore(apps, accounts), users::groupsOf, time));
            ReplicatedMap<CourseRecord> planned = store.map(CourseStore.TYPE);
            legacy.add(new LegacyCourses(store, planned));
            courses = new CourseStore(planned);
            offered = new CourseCatalog(published.catalog, courses, plugIns::warms, time);
            Optional<NodeIdentity> me = Optional.empty();
            if (clusterKey.isPresent()) me = Optional.of(ClusterServices.identity(settings));
            Instant began = time.instant();
            TokenProviders tokenProviders = TokenProviders.of(settings.providers(), register::user);
            agent = open(Agent.open(
                    settingsMapping.agent(launcher),
                    offered,
                    all,
                    plugIns.kinds(),
                    time,
                    tokenProviders.beside(
                            settings.faces().shinyProxy() ? new SessionOutfit(users::groupsOf) : SessionExtras.NONE),
                    statuses));
            sources.spare(agent::directories);
            pageErrors = new PageErrorStore(store);
            open(new PageErrorMonitor(agent, pageErrors::report, time));
            metrics = open(new Metrics(agent));
            open(new SessionTally(agent, metrics, time));
            open(new SessionEntries(agent, audit, time));
            EndedLogs endedLogs = open(new EndedLogs(
                    agent, agent::log, agent.writtenFiles()::deleteBefore, settingsMapping.endedLogs(), time));
            SessionHistory history = open(new SessionHistory(agent, Launchers.historyFile(settings), statuses, time));
            metrics.counter(
                    "carrel.audit.entries", "Number of entries written to the audit log", Map.of(), audit::written);
            metrics.counter(
                    "carrel.audit.lost",
                    "Number of audit entries that went to Carrel's main"
                            + " log because the audit log could not be written",
                    Map.of(),
                    audit::lost);

            ledger = open(new UsageLedger(settings, agent, users, metrics, began, time));
            boolean copied = me.isPresent() && me.get().copiedFrom().isPresent();
            homes = open(
                    new HomesFeature(settings, copied, store, legacy, accounts, HomesFeature.homeOwner(catalogue, plugIns)));
            NodeAnswers placing = new NodeAnswers(settings.node().name(), agent, homes.homes(), time);
            here = new LocalNode(agent, placing, ledger.own(), history, audit, endedLogs, time);
            OwnPublishDesk publishDesk = published.desk(agent);
            open(publishDesk.builds());
            here.serves(publishDesk);
            here.serves(usersFile);
            here.serves(Launchers.directories(settings));

            Optional<Trust> trust = Optional.empty();
            if (clusterKey.isPresent())
                trust = Optional.of(open(ClusterServices.trust(clusterKey.get(), me.orElseThrow(), settings, time)));
            ReplicatedMap<Announcement> announced = store.map(Announcement.TYPE);
            legacy.add(new LegacyNotice(store, announced));
            notices = new NoticeBoard(announced, catalogue::notices, time);
            grants = new GrantStore(store.map(GrantStore.TYPE), accounts);
            poolOverrides = new PoolOverrides(store.map(PoolOverrides.TYPE));
            List<Listening> forGateway = new ArrayList<>(listening);
            Optional<Listening> forDoor = listening.stream()
                    .filter(it -> clusterKey.isPresent() && it.isAt(ClusterServices.address(settings)))
                    .findFirst();
            forDoor.ifPresent(forGateway::remove);
            cluster = open(ClusterServices.open(
                    trust, settings, forDoor, agent, here, auth, statuses, store, legacy, metrics, audit, time));
            placing.count(cluster.views, catalogue);
            publishing = published.serve(agent, cluster, audit);
            otherUsersFiles = new OtherUsersFiles(cluster.views, cluster.nodes, time);
            Map<ProviderId, SubjectLookup> lookups = providers.lookups();
            directories.forEach(it -> lookups.put(it.id(), it));
            LookupDuty duty = new LookupDuty(
                    settings.node().name(), cluster::isGateway, cluster.views, auth.tokens()::holders, time);
            providerWatch = open(new ProviderWatch(lookups, register, enrolments, duty, time));
            if (!tokenProviders.those().isEmpty())
                open(new SessionTokens(tokenProviders, duty, providerWatch::ask, cluster.views, cluster.nodes, time))
                        .open();
            ledgers = new AllLedgers(cluster.views, cluster.nodes);
            Optional<NodeId> agentId = cluster.trust()
                    .filter(_ -> cluster.roles().contains(Role.AGENT))
                    .map(Trust::node);
            homes.serve(agent, launcher, agentId, cluster.nodes, cluster.views, time);
            homes.desk().ifPresent(here::serves);
            homes.replicas().ifPresent(here::serves);
            backups = open(new NodeBackupSource(settings, configuration.path(), catalogue, launcher.homes(), ledger));
            here.serves(backups.own());
            placements = open(placements());
            starts = new CountingStarts(
                    new AccountStarts(
                            placements, cluster.sessions, cluster.views, statuses, AccountStarts.DEFAULT_TIMEOUT),
                    metrics);

            if (settings.faces().maat().isPresent())
                open(MaatPort.open(settings.faces().maat().get(), () -> fixed, launcher.watch(time), metrics, time));
            Optional<ListenerCertificate> certificate = openCertificate();
            fronts = open(fronts(certificate));
            List<PoolSettings> managed = LocalPools.managed(settings.pools(), clusterKey, cluster::isGateway);
            if (cluster.isGateway()) openLegacyMetadata(managed, clusterKey);
            pools = pools(managed, clusterKey);
            machines = open(MachineGate.open(
                    cluster.admission, pools, plugIns.rules(RStudioDriver.ID).withoutSignOn()));

            Api api = api(
                    LocalPools.troubles(settings.pools(), managed),
                    backups.ofCluster(cluster.views, cluster.nodes, homes::book, clusterKey, time));
            CountingMetrics traffic = new CountingMetrics();
            TrafficGauges.bind(traffic, metrics);
            gateway = open(Gateway.open(
                    settingsMapping.gateway(certificate),
                    forGateway,
                    this::addresses,
                    auth.identities(),
                    cluster.views,
                    machines,
                    cluster.trust(),
                    pages(api),
                    traffic));
            cluster.peering.flatMap(ClusterServices.Peering::webDoor).ifPresent(gateway::leadTo);
            gateway.leadTo(fronts);
            gateway.keep(published.catalog);
            if (cluster.peering.isPresent())
                membership = Optional.of(
                        open(ClusterMembership.open(cluster.peering.get(), settings, agent, offered, homes, metrics, time)));
            List<Notifier.Channel> channels = AlertsFeature.channels(settings);
            if (!channels.isEmpty() && cluster.peering.isPresent())
                open(new Notifier(settings.node().name(), cluster.views, channels, time));
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /// Nobody new comes before the cluster is there.
    private NamesElsewhere.Standing standingElsewhere(UserId name) throws InterruptedException {
        return otherUsersFiles.of(name);
    }

    /// The directory leaves out disabled users, but the register still has them.
    /// The settings, Linux accounts and the machines of pools know users only by name.
    private boolean hasRightsByName(UserId name) {
        return settings.publishing().publishers().lists(name)
                || catalogue.entries().stream()
                        .anyMatch(entry -> entry.app().audience().lists(name))
                || settings.accounts().accountOf(name).isPresent()
                || !settings.pools().isEmpty();
    }

    private UserStatus statusOf(UserId name) {
        Optional<Account> account = users.find(name);
        if (account.isPresent()) return new UserStatus.Active(account.get().groups());
        // The user may be in the users file of other nodes only.
        boolean isRegistered =
                register.user(name).isPresent() && !register.historyOf(name).belongsToUsersFile();
        return isRegistered ? new UserStatus.Disabled() : new UserStatus.Unknown();
    }

    /// of the moment
    private Addresses addresses() {
        return fixed.with(catalogue.services());
    }

    private Placements placements() {
        JoinDeadline deadline = new JoinDeadline(time.instant());
        Placements placements = new Placements(new Placements.Parts(
                settings.node().name(),
                cluster.views,
                offered,
                homes.homes(),
                cluster.nodes,
                settings.node().labels(),
                settings.cluster().strategy(),
                cluster::isGateway,
                () -> cluster.peering.isEmpty()
                        || isMember()
                        || deadline.isOver(time.instant(), cluster.othersAnswer()),
                ledger.usedTime(ledgers),
                grants,
                time));
        metrics.gauge(
                "carrel.placements",
                "Number of session start requests that are in progress or waiting",
                Map.of(),
                placements::size);
        agent.keepWarm(placements::warm);
        return placements;
    }

    private Fronts fronts(Optional<ListenerCertificate> certificate) {
        ChildKeeper children = open(agent.keepChildren(cluster.gates.clients()::byNumber));
        FrontGauges.bind(metrics, children);
        Fronts fronts = new Fronts(
                offered,
                plugIns::hasFront,
                cluster.views,
                cluster.admission,
                cluster.gates,
                cluster.trust(),
                new Fronts.Locks(auth.identities(), statuses, certificate.map(it -> it::pair)),
                (app, counts) -> FrontGauges.bind(metrics, app, counts));
        fronts.open();
        here.serves(fronts, children);
        return fronts;
    }

    /// Must be opened before the pools, so that a pool that an earlier version drained rents nothing.
    private void openLegacyMetadata(List<PoolSettings> managed, Optional<ClusterKey> key) throws IOException {
        List<LegacyMetadata.Part> parts = new ArrayList<>();
        parts.add(new LegacyGrants(grants.records(), accounts, agent, cluster.nodes, time));
        if (!managed.isEmpty())
            parts.add(new LegacyPoolOverrides(
                    poolOverrides.records(),
                    managed.stream().map(PoolSettings::rules).toList(),
                    LocalPools.orderKey(key, Launchers.nodeDirectory(settings)),
                    agent));
        open(new LegacyMetadata(parts, cluster.views, cluster.hasLegacyPeers));
    }

    /// @param managed by this node
    private Pools pools(List<PoolSettings> managed, Optional<ClusterKey> key) throws IOException {
        if (!managed.isEmpty())
            here.serves(open(new LocalPools(
                    managed,
                    Launchers.nodeDirectory(settings),
                    LocalPools.orderKey(key, Launchers.nodeDirectory(settings)),
                    poolOverrides,
                    ledger.machineRuns(ledgers),
                    time)));
        PoolsOfAll.announce(managed, agent);
        return new PoolsOfAll(cluster.views, cluster.nodes);
    }

    private Api api(List<Troubles.Trouble> ofPools, BackupDesk archives) {
        URI portal = settings.portal();
        NodeMapper nodes = new NodeMapper(new NodeMapper.Own(
                () -> ClusterMembership.words(cluster.roles()), settings.node().labels(), () -> ClusterMembership.startable(offered)));
        UsageReports usage = ledger.reports(ledgers);
        FailedStarts failedStarts = new FailedStarts(time);
        OverloadedNodes overloaded = new OverloadedNodes(time);
        open(ViewFollower.atMostEverySecond("cluster-problems", cluster.views, view -> {
            failedStarts.note(view.sessions().values());
            overloaded.note(view);
        }));
        return new Api(new Api.Parts(
                starts,
                cluster.sessions,
                cluster.views,
                nodes,
                open(new NodeTimeline(cluster.views, nodes, time)),
                cluster.nodes,
                open(placements.launches()),
                this::forget,
                cluster.shutOuts(),
                homes.desk(),
                new ClusterReplicas(cluster.views, cluster.nodes),
                archives,
                pools,
                new UsageDesk(usage, time, ZoneId.systemDefault()),
                cluster::invite,
                offered,
                usage,
                grants,
                settings.ledger().prices(),
                this::addresses,
                plugIns::rules,
                AuthFaces.tokens(auth, publishing),
                AuthFaces.passwords(auth),
                AuthFaces.confirmations(auth, this::addresses),
                AuthFaces.csrf(auth),
                auth.identities(),
                user -> users.find(user).isPresent(),
                administered,
                statuses,
                audit,
                new NodeTroubles(
                        catalogue,
                        usersFile,
                        List.of(
                                store,
                                register,
                                providerWatch,
                                enrolments,
                                new DifferingUsers(cluster.views, cluster.nodes, () -> usersFile.told("")),
                                sources,
                                published.troubles(),
                                agent.troubles(),
                                ledger.troubles(),
                                homes.troubles(),
                                backups.troubles(),
                                new AbsentNodeTroubles(cluster.views),
                                failedStarts,
                                overloaded,
                                new ClockTroubles(cluster.views, cluster.nodes, here::clock),
                                () -> ofPools)),
                pageErrors,
                notices,
                new Courses(
                        courses,
                        published.catalog,
                        plugIns::warms,
                        administered::all,
                        placements::knownNodes,
                        homes.homes()::of,
                        placements::inLine,
                        cluster::isGateway,
                        time),
                publishing,
                new PortalAddress(portal.getScheme(), portal.getAuthority()),
                ProgramVersion.current().number()));
    }

    private PortalPages pages(Api api) {
        metrics.gauge(
                "carrel_settings_faults",
                "1 if the settings file or an app directory has an error, otherwise 0",
                Map.of(),
                () -> catalogue.lastProblem().isPresent() ? 1 : 0);
        OpsHandler ops = new OpsHandler(
                metrics,
                List.of(
                        new OpsHandler.Check("disk", settingsMapping::diskWarning, true),
                        new OpsHandler.Check(
                                "settings", () -> catalogue.lastProblem().map(SettingsReport::pretty), false)));
        return new PortalPages(new PortalPages.Parts(
                starts,
                cluster.sessions,
                cluster.views,
                new History(cluster.views, cluster.nodes),
                offered,
                publishing,
                auth,
                administered,
                statuses,
                providers,
                cluster.codes,
                machines,
                pools,
                cluster.admission,
                audit,
                this::addresses,
                plugIns::rules,
                api,
                ops,
                faces(api),
                new PortalSettings(
                        catalogue,
                        notices,
                        settingsMapping.portalHost(),
                        settings.limits().visitors(),
                        settings.faces().defaultUrl(),
                        settings.faces().shinyProxy(),
                        new ElsewhereRule(settings.cluster().elsewhereAfter(), plugIns::keepsFiles))));
    }

    private List<PortalPages.Face> faces(Api api) {
        List<PortalPages.Face> faces = new ArrayList<>();
        faces.add(new PortalPages.Face(
                PiClusterFace::knows,
                new PiClusterFace(
                        new NodeTable(cluster.views, this::clusterAddress),
                        agent,
                        audit,
                        settings.faces().piCluster().originalFormat() ? ResponseFormat.ORIGINAL : ResponseFormat.CARREL,
                        settings.faces().piCluster().from())));
        faces.add(new PortalPages.Face(PoolFace.PATH::equals, new PoolFace(pools, audit)));
        faces.add(new PortalPages.Face(
                ConnectFace::knows, new ConnectFace(publishing, auth.identities(), InstantSource.system())));
        if (settings.faces().shinyProxy())
            faces.add(new PortalPages.Face(ShinyProxyFace::knows, new ShinyProxyFace(api, cluster.views)));
        return faces;
    }

    private String clusterAddress() {
        try {
            return Membership.address(settings.cluster()).getHostAddress();
        } catch (IOException none) {
            return "127.0.0.1"; // alone, and without a network
        }
    }

    private Members.Forgot forget(NodeName name) {
        return membership.map(it -> it.forget(name)).orElseGet(Members.Forgot.Unknown::new);
    }

    /// Of a cluster, if only of itself.
    public boolean isMember() {
        return membership.filter(ClusterMembership::isMember).isPresent();
    }

    public Agent agent() {
        return agent;
    }

    /// Waits until nobody is connected through this node's fronts, nor to its own workloads behind those of others.
    void awaitQuietFronts(Duration patience) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (fronts.connections() + cluster.gates.connections() > 0 && System.nanoTime() < deadline)
            TimeUnit.MILLISECONDS.sleep(50);
    }

    /// Begins to serve users. The other nodes are heard first: a session that runs there would be unknown here, and who
    /// is told so believes it.
    void accept() throws InterruptedException {
        long began = System.nanoTime();
        legacy.retireFiles(store);
        cluster.awaitOthers(OTHERS_PATIENCE);
        log.info("accepting requests others_heard_ms={}", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
        gateway.accept();
    }

    public Gateway gateway() {
        return gateway;
    }

    /// Second descriptors of the door's socket, where there is one; owned by the caller.
    List<Listening> doorListening() throws IOException {
        return cluster.listening();
    }

    /// connections of other nodes' users to sessions here
    int sessionStreams() {
        return cluster.sessionStreams();
    }

    /// Everything but the gateway, which has begun to leave, and what open connections to sessions need: what only one
    /// program may hold is free then.
    void closeBehind() {
        opened.remove(gateway);
        membership.filter(opened::remove).ifPresent(ClusterMembership::abandon);
        cluster.leave();
        close();
    }

    /// What `closeBehind` left. It has had its time.
    void closeRest() {
        gateway.close(Duration.ZERO);
        cluster.closeRest();
    }

    /// the one it got, where the settings said any
    public int port() {
        return gateway.address().getPort();
    }

    /// Where users reach the portal, which may be at a proxy.
    String publicAddress() {
        return settings.portal(port()) + "/";
    }

    /// as a browser on this machine would write it
    public String portalAddress() {
        return settingsMapping.scheme() + "://" + settingsMapping.portalHost() + ":" + port() + "/";
    }

    private Optional<ListenerCertificate> openCertificate() throws IOException {
        if (settings.tls().isEmpty()) return Optional.empty();
        Settings.Tls files = settings.tls().get();
        ListenerCertificate opened = open(ListenerCertificate.open(files.certificate(), files.key(), time));
        metrics.gauge(
                "carrel_certificate_ends_seconds",
                "Expiry time of the TLS certificate in use, in seconds since 1970",
                Map.of(),
                () -> opened.ends().getEpochSecond());
        metrics.gauge(
                "carrel_certificate_faults",
                "1 if the TLS certificate expires soon or a new" + " certificate could not be loaded, otherwise 0",
                Map.of(),
                () -> opened.problem().isPresent() ? 1 : 0);
        return Optional.of(opened);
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
