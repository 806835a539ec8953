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
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.transport.Tunnels;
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
import org.carrel.feature.alerts.AlertsFeature;
import org.carrel.feature.alerts.Notifier;
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.feature.backup.service.NodeBackupSource;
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
import org.carrel.main.Features;
import org.carrel.server.health.AbsentNodeTroubles;
import org.carrel.server.health.ClockTroubles;
import org.carrel.server.health.DifferingUsers;
import org.carrel.server.health.FailedStarts;
import org.carrel.server.health.NodeTroubles;
import org.carrel.server.health.OverloadedNodes;
import org.carrel.server.metrics.CountingStarts;
import org.carrel.server.metrics.Metrics;
import org.carrel.server.metrics.OpsHandler;
import org.carrel.server.metrics.SessionTally;
import org.carrel.server.metrics.TrafficGauges;
import org.carrel.session.SessionExtras;
import org.carrel.session.Starts;
import org.carrel.session.UsedTime;
import org.carrel.session.access.Admission;
import org.carrel.session.access.PathModeRule;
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

    private final Closer closer = new Closer();
private final Settings settings;
private final SettingsMapping settingsMapping;
private final NodeContext node;
private final SessionServices sessions;
private final ClusterServices cluster;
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
        Thread.ofPlatform().daemon().name("gateway-ahead").start(Gateway::prepare);
try {
node = new NodeContext(settings, configuration, plugIns, launchers, clusterKey, closer);
NodeProtocol protocol = new NodeProtocol();
List<Feature.Startup> startups = new ArrayList<>();
for (Feature feature : Features.ALL) { feature.addCalls(protocol); startups.add(feature.open(node)); }

sessions = new SessionServices(node);
for (Feature.Startup startup : startups) startup.attach(sessions);

List<Listening> gatewaySockets = new ArrayList<>(listening);
Optional<Listening> peerSocket = listening.stream().filter(it -> clusterKey.isPresent() && it.isAt(ClusterServices.address(settings))).findFirst();
peerSocket.ifPresent(gatewaySockets::remove);
cluster = closer.add(ClusterServices.open(node, sessions, protocol, peerSocket));
sessions.placementHandler.count(cluster.views, node.apps.configured);
node.users.connect(node, cluster);
cluster.reconcileLegacyMetadata(new LegacyGrants(sessions.grants.records(), node.users.registry, agent(), cluster.nodes, node.time));

RunningNode running = new RunningNode(sessions, cluster, closer.add(placements()), new WebServices(node, sessions, cluster), openCertificate());
for (Feature.Startup startup : startups) startup.start(running);
agent().keepWarm(running.placements()::warm);

gateway = openGateway(running, gatewaySockets);
if (cluster.peering.isPresent()) membership = Optional.of(closer.add(ClusterMembership.open(cluster.peering.get(), node, sessions)));
} catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    private Placements placements() {
        JoinDeadline deadline = new JoinDeadline(node.time.instant());
        Placements placements = new Placements(new Placements.Parts(
                settings.node().name(),
                cluster.views,
                node.apps.catalog(),
                sessions.homes,
                cluster.nodes,
                settings.node().labels(),
                settings.cluster().strategy(),
                cluster::isGateway,
                () -> cluster.peering.isEmpty()
                        || isMember()
                        || deadline.isOver(node.time.instant(), cluster.othersAnswer()),
                user -> node.extensions.require(UsedTime.class).thisWeek(user),
                sessions.grants,
                node.time));
        sessions.metrics.gauge(
                "carrel.placements",
                "Number of session start requests that are in progress or waiting",
                Map.of(),
                placements::size);
        
        return placements;
    }

    private Gateway openGateway(RunningNode running, List<Listening> sockets) throws IOException {
CountingMetrics traffic = new CountingMetrics();
TrafficGauges.bind(traffic, sessions.metrics);
Gateway opened = closer.add(Gateway.open(settingsMapping.gateway(running.certificate()), sockets, node.apps::addresses, node.users.auth.identities(), cluster.views, node.extensions.find(Admission.class).orElse(cluster.admission), cluster.trust(), running.web().build(running.placements(), this::forget), traffic));
cluster.peering.flatMap(ClusterServices.Peering::webDoor).ifPresent(opened::leadTo);
node.extensions.find(Tunnels.class).ifPresent(opened::leadTo);
node.extensions.find(PathModeRule.class).ifPresent(opened::keep);
return opened;
}

private Members.Forgot forget(NodeName name) {
        return membership.map(it -> it.forget(name)).orElseGet(Members.Forgot.Unknown::new);
    }

    /// Of a cluster, if only of itself.
    public boolean isMember() {
        return membership.filter(ClusterMembership::isMember).isPresent();
    }

    public Agent agent() {
        return sessions.agent;
    }

    /// Waits until nobody is connected through this node's fronts, nor to its own workloads behind those of others.
    void awaitQuietFronts(Duration patience) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        List<OpenConnections> fronts = node.extensions.all(OpenConnections.class);
while (fronts.stream().mapToLong(OpenConnections::count).sum() + cluster.gates.connections() > 0 && System.nanoTime() < deadline)
            TimeUnit.MILLISECONDS.sleep(50);
    }

    /// Begins to serve users. The other nodes are heard first: a session that runs there would be unknown here, and who
    /// is told so believes it.
    void accept() throws InterruptedException {
        long began = System.nanoTime();
        node.legacy.retireFiles(node.store);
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
        closer.release(gateway);
        membership.filter(closer::release).ifPresent(ClusterMembership::abandon);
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
        ListenerCertificate opened = closer.add(ListenerCertificate.open(files.certificate(), files.key(), node.time));
        sessions.metrics.gauge(
                "carrel_certificate_ends_seconds",
                "Expiry time of the TLS certificate in use, in seconds since 1970",
                Map.of(),
                () -> opened.ends().getEpochSecond());
        sessions.metrics.gauge(
                "carrel_certificate_faults",
                "1 if the TLS certificate expires soon or a new" + " certificate could not be loaded, otherwise 0",
                Map.of(),
                () -> opened.problem().isPresent() ? 1 : 0);
        return Optional.of(opened);
    }

@Override public void close() { closer.close(); }
}
