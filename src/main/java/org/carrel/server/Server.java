package org.carrel.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.auth.identity.Identities;
import org.carrel.base.AlertSource;
import org.carrel.base.Closer;
import org.carrel.base.Loop;
import org.carrel.base.LoopFailures;
import org.carrel.base.Trigger;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.Members;
import org.carrel.cluster.content.ContentPeers;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeName;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.context.CountingMetrics;
import org.carrel.gateway.context.HttpChallenges;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.tls.FileCertificate;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.launch.engine.EngineLauncher;
import org.carrel.peer.legacy.LegacyGrants;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.transport.FrontTunnels;
import org.carrel.server.health.ContentHostAlerts;
import org.carrel.server.health.LoopAlerts;
import org.carrel.server.health.SettingsMismatchAlerts;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.metrics.TrafficGauges;
import org.carrel.server.users.GatewayUsers;
import org.carrel.session.UsedTime;
import org.carrel.session.access.Admission;
import org.carrel.session.access.PathModeRule;
import org.carrel.session.access.PredecessorConnections;
import org.carrel.session.access.PublishedApis;
import org.carrel.session.agent.Agent;
import org.carrel.session.placement.Placements;
import org.carrel.web.page.PortalPages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and wires all components of a Carrel process.
///
/// The components open in dependency order: the agent, the peer server, the gateway and the cluster membership. They
/// close in reverse order. Sessions keep running, and the next agent adopts them.
///
/// If Carrel was started as root, the agent must wait for the privileged starter. The agent therefore opens as late as
/// the dependencies allow.
public final class Server implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Server.class);
    /// How long a starting server waits for the other nodes' state before it serves clients. Clients that have
    /// already connected wait too. The timeout allows two handshake attempts with a hung node.
    private static final Duration PEER_WAIT_TIMEOUT = Duration.ofSeconds(15);

    private final Closer closer = new Closer();
    private final Settings settings;
    private final SettingsMapping settingsMapping;
    private final NodeContext node;
    private final SessionServices sessions;
    private final ClusterServices cluster;
    private final Gateway gateway;
    private final JoinDeadline joinDeadline;
    private volatile boolean isAccepting;
    private volatile long acceptingSinceNanos;
    private final Optional<String> revisionFailure;
    private volatile Optional<ClusterMembership> membership = Optional.empty();

    /// Opens the server. It does not serve requests until `accept` is called.
    /// @param launchers the session launchers, which are not closed with the server
    /// @param clusterKey the cluster key, if this node belongs to a cluster
    /// @param listening existing sockets, of which the server takes ownership
    public Server(
            FeatureSet features,
            Settings settings,
            Configuration configuration,
            KindRegistry kinds,
            PrivilegedStartup launchers,
            Optional<ClusterKey> clusterKey,
            List<ListeningSocket> listening)
            throws IOException {
        this.settings = settings;
        this.settingsMapping = new SettingsMapping(settings);
        Thread.ofPlatform().daemon().name("gateway-ahead").start(Gateway::preload);
        List<ListeningSocket> unclaimed = new ArrayList<>(listening);
        try (var _ = LoopFailures.openScope()) {
            node = new NodeContext(
                    settings, configuration, kinds, launchers, features.engine(settings), clusterKey, closer);
            node.extensions.provide(AlertSource.class, new LoopAlerts(LoopFailures.current()::list));
            revisionFailure = node.revisions.startFailure();
            NodeProtocol protocol = new NodeProtocol();
            SettingsMismatchAlerts.addTo(protocol);
            GatewayUsers.addTo(protocol);
            node.extensions.provide(SettingsMismatchAlerts.Summaries.class, node.revisions::summarize);
            List<Feature.Startup> startups = new ArrayList<>();
            for (Feature feature : features) {
                feature.addCalls(protocol);
                startups.add(feature.open(node));
            }

            sessions = new SessionServices(node);
            for (Feature.Startup startup : startups) startup.attach(sessions);

            Optional<ListeningSocket> peerSocket = listening.stream()
                    .filter(it -> clusterKey.isPresent() && it.isBoundTo(ClusterServices.address(settings)))
                    .findFirst();
            peerSocket.ifPresent(unclaimed::remove);
            cluster = closer.add(ClusterServices.open(node, sessions, protocol, peerSocket, this::isSearching));
            sessions.placementHandler.enableQuotaServer(cluster.views, node.apps.configured);
            node.users.connect(node, cluster);
            node.users.monitorSessions(node, cluster, agent());
            if (settings.node().roles().contains(Role.GATEWAY))
                node.extensions.provide(
                        AlertSource.class,
                        new SettingsMismatchAlerts(settings.node().name(), cluster.views, cluster.nodes));
            if (settings.http().contentHost().isPresent()) {
                var alerts = new ContentHostAlerts(
                        cluster.views, settings.http().contentHost().get());
                node.apps.suspendContentHostWhile(alerts::isSuspended);
                node.extensions.provide(AlertSource.class, alerts);
            }
            cluster.reconcileLegacyMetadata(new LegacyGrants(
                    sessions.grants.records(), node.users.registry, agent(), cluster.nodes, node.time));

            joinDeadline = new JoinDeadline(node.time.instant());
            RunningNode running = new RunningNode(
                    sessions,
                    cluster,
                    closer.add(placements()),
                    new WebServices(node, sessions, cluster),
                    openCertificate(),
                    this::awaitSharedState);
            node.content.connect(new ContentPeers(cluster.views::current, cluster.nodes, cluster.peers), closer);
            for (Feature.Startup startup : startups) startup.start(running);
            node.content.startCleanup(closer);
            agent().enforce(running.placements().weeklyHours());
            agent().keepWarm(running.placements()::warmShare);

            gateway = openGateway(running, unclaimed);
            node.localUrl.complete(gateway.localUrl());
            if (cluster.peering.isPresent())
                membership = Optional.of(closer.add(ClusterMembership.open(cluster.peering.get(), node, sessions)));
            node.revisions.confirmStart();
            if (!agent().adoptedJobs().isEmpty()) resumeJobs();
        } catch (IOException | RuntimeException failed) {
            unclaimed.forEach(ListeningSocket::close);
            close();
            throw failed;
        }
    }

    private void resumeJobs() {
        Duration retryDelay = Duration.ofSeconds(1);
        Loop loop = Loop.of("resume-jobs", retryDelay, () -> {
            awaitSharedState();
            return agent().resumeJobs(sessions.homes) ? Trigger.END : Trigger.pause(retryDelay);
        });
        closer.add(loop.start());
    }

    private Placements placements() {
        Placements placements = new Placements(new Placements.Parts(
                new Placements.Self(
                        settings.node().name(),
                        settings.node().labels(),
                        cluster::isGateway,
                        this::hasFinishedJoining,
                        node.apps.readiness::unready),
                cluster.views,
                node.apps.catalog(),
                sessions.homes,
                cluster.nodes,
                settings.cluster().strategy(),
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

    private boolean hasFinishedJoining() {
        return cluster.peering.isEmpty()
                || isMember()
                || joinDeadline.hasPassed(node.time.instant(), cluster.hasRespondingPeers());
    }

    /// Returns whether this node has just started, and is about to join the nodes that respond to it.
    private boolean isSearching() {
        return isAccepting
                && System.nanoTime() - acceptingSinceNanos < JoinWait.MAX_JOIN_TIME.toNanos()
                && !hasFinishedJoining()
                && cluster.hasRespondingPeers();
    }

    private void awaitSharedState() throws InterruptedException {
        while (!isAccepting || !hasFinishedJoining()) TimeUnit.MILLISECONDS.sleep(100);
        // Roles arrive some seconds after joining. Until then, the holder of every claim would seem to be gone.
        // Absent members may be starting too, but must not delay a feature that is first used much later.
        long joinedNanos = System.nanoTime();
        while (!cluster.gateways().knowsAllRoles() && isWithinPeerWait(joinedNanos)
                || !cluster.views.current().absent().isEmpty() && isWithinPeerWait(acceptingSinceNanos))
            TimeUnit.MILLISECONDS.sleep(100);
        // Joining can reveal peers that were unknown at startup.
        cluster.awaitInitialSync(PEER_WAIT_TIMEOUT);
    }

    private static boolean isWithinPeerWait(long sinceNanos) {
        return System.nanoTime() - sinceNanos < PEER_WAIT_TIMEOUT.toNanos();
    }

    private Gateway openGateway(RunningNode running, List<ListeningSocket> unclaimed) throws IOException {
        CountingMetrics traffic = new CountingMetrics();
        TrafficGauges.bind(traffic, sessions.metrics);
        PortalPages pages = running.web().build(running.placements(), this::forget);
        List<ListeningSocket> sockets = List.copyOf(unclaimed);
        unclaimed.clear();
        Gateway opened = closer.add(Gateway.open(
                settingsMapping.gateway(running.certificate()),
                sockets,
                node.apps::addresses,
                node.extensions.find(Identities.class).orElse(node.users.auth.identities()),
                cluster.views,
                node.extensions.find(Admission.class).orElse(cluster.admission),
                cluster.trust(),
                pages,
                traffic));
        cluster.peering.flatMap(ClusterServices.Peering::webPeerServer).ifPresent(opened::attach);
        node.extensions.find(FrontTunnels.class).ifPresent(opened::attach);
        node.extensions.find(HttpChallenges.class).ifPresent(opened::setHttpChallenges);
        node.extensions.find(PathModeRule.class).ifPresent(opened::setPathModeRule);
        opened.setDocuments(running.web().documents());
        node.extensions.find(PublishedApis.class).ifPresent(opened::setPublishedApis);
        return opened;
    }

    private Members.ForgetResult forget(NodeName name) {
        return membership.map(it -> it.forget(name)).orElseGet(Members.ForgetResult.Unknown::new);
    }

    /// Returns whether this node has joined a cluster, even if it is the only member.
    public boolean isMember() {
        return membership.filter(ClusterMembership::isMember).isPresent();
    }

    /// Returns the effective settings with which the server opened.
    public Settings settings() {
        return settings;
    }

    /// Returns why the server did not open with the latest revision, if it did not.
    public Optional<String> revisionFailure() {
        return revisionFailure;
    }

    public Agent agent() {
        return sessions.agent;
    }

    /// Waits until this node carries no TCP front connections. This includes connections that other nodes' TCP
    /// fronts forward to apps on this node.
    public void awaitIdleFronts(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<OpenConnections> fronts = node.extensions.all(OpenConnections.class);
        while (fronts.stream().mapToLong(OpenConnections::count).sum() + cluster.connectionLimiters.connections() > 0
                && System.nanoTime() < deadline) TimeUnit.MILLISECONDS.sleep(50);
    }

    /// Waits for the other nodes' state, and then starts serving users. Without that state, this node would report
    /// that sessions on other nodes do not exist.
    public void accept() throws InterruptedException {
        long startedAt = System.nanoTime();
        node.legacy.retireFiles(node.store);
        cluster.awaitInitialSync(PEER_WAIT_TIMEOUT);
        log.info("accepting requests others_heard_ms={}", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedAt));
        cluster.openContentTunnels(gateway);
        acceptingSinceNanos = System.nanoTime();
        isAccepting = true;
        gateway.accept();
    }

    public void addPredecessor(PredecessorConnections connections) {
        node.extensions.provide(PredecessorConnections.class, connections);
    }

    public Gateway gateway() {
        return gateway;
    }

    /// Returns a duplicate of the peer port's listening socket, if there is one. The caller owns it.
    public List<ListeningSocket> peerListeners() throws IOException {
        return cluster.listening();
    }

    /// Returns the number of connections from other nodes to local sessions, and from this node to pods or jobs.
    /// They cannot be handed over in a hot restart, because their TLS state is in this process.
    public int sessionStreams() {
        return cluster.sessionStreams()
                + node.apps
                        .launcherCapability(EngineLauncher.class)
                        .map(EngineLauncher::openStreams)
                        .orElse(0);
    }

    /// Closes most components during a hot restart, so that the new process can acquire their exclusive resources.
    /// The gateway stays open, and so do the components that carry existing connections to sessions.
    public void closeForHandoff() {
        closer.release(gateway);
        membership.filter(closer::release).ifPresent(ClusterMembership::abandon);
        cluster.leave();
        close();
    }

    /// Closes the components that `closeForHandoff` left open, without a grace period.
    public void closeAfterHandoff() {
        gateway.close(Duration.ZERO);
        cluster.closeTransport();
    }

    /// Returns the actual listening port, which matters if the configured port is 0.
    public int port() {
        return gateway.address().getPort();
    }

    /// Returns the URL at which users reach the portal, which may belong to a proxy.
    public String publicAddress() {
        return settings.portal(port()) + "/";
    }

    /// Returns the portal's URL for a browser on this machine.
    public String portalAddress() {
        return settingsMapping.scheme() + "://" + settingsMapping.portalHost() + ":" + port() + "/";
    }

    private Optional<ListenerCertificate> openCertificate() throws IOException {
        Optional<ListenerCertificate> certificate =
                settings.http().tls().orElse(null) instanceof Settings.Tls.PemFiles files
                        ? Optional.of(openFileCertificate(files))
                        : settings.http().tls().map(_ -> node.extensions.require(ListenerCertificate.class));
        certificate.ifPresent(this::registerMetrics);
        return certificate;
    }

    private ListenerCertificate openFileCertificate(Settings.Tls.PemFiles files) throws IOException {
        Settings.Http http = settings.http();
        Path copy = StateDirectory.AGENT.in(settings).resolve("tls-in-use.pem");
        FileCertificate opened = closer.add(FileCertificate.open(
                files.certificate(), files.key(), copy, http.certificateNames(), http.hosts(), node.time));
        node.extensions.provide(AlertSource.class, opened);
        return opened;
    }

    private void registerMetrics(ListenerCertificate opened) {
        sessions.metrics.gauge(
                "carrel_certificate_ends_seconds",
                "Expiry time of the TLS certificate in use, in seconds since 1970",
                Map.of(),
                () -> opened.expiresAt().getEpochSecond());
        sessions.metrics.gauge(
                "carrel_certificate_faults",
                "1 if the TLS certificate has an alert, for example because it expires soon, otherwise 0",
                Map.of(),
                () -> opened.activeAlerts().isEmpty() ? 0 : 1);
    }

    @Override
    public void close() {
        closer.close();
    }
}
