package org.carrel.server;

import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.base.Closer;
import org.carrel.cluster.JoinTokens;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.Node;
import org.carrel.cluster.NodeRevocationService;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.PeerUrl;
import org.carrel.cluster.Peers;
import org.carrel.cluster.Probes;
import org.carrel.cluster.WaitingNodes;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.cluster.trust.PeerRefusals;
import org.carrel.cluster.trust.RevokedNodeList;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.restart.SocketDescriptors;
import org.carrel.peer.legacy.LegacyBridge;
import org.carrel.peer.legacy.LegacyMetadata;
import org.carrel.peer.legacy.LegacyRevokedNodes;
import org.carrel.peer.membership.ClusterViews;
import org.carrel.peer.membership.Membership;
import org.carrel.peer.rpc.ClusterAdmission;
import org.carrel.peer.rpc.ClusterHandoverCodes;
import org.carrel.peer.rpc.ClusterSessions;
import org.carrel.peer.rpc.LegacyReplication;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.NodeServer;
import org.carrel.peer.rpc.PeerProbes;
import org.carrel.peer.rpc.PeerSessionViews;
import org.carrel.peer.rpc.RemoteCertificateRenewal;
import org.carrel.peer.rpc.RemoteNode;
import org.carrel.peer.rpc.RemoteNodes;
import org.carrel.peer.rpc.StoreReplication;
import org.carrel.peer.transport.ConnectionLimiters;
import org.carrel.peer.transport.JoinServer;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerCounters;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.peer.transport.PeerWebSocketEndpoint;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.metrics.Metrics;
import org.carrel.session.Sessions;
import org.carrel.session.access.Admission;
import org.carrel.session.agent.Agent;

/// Gives this node's components access to the cluster, and opens the peer server to which other nodes connect. Without
/// a cluster key, the cluster consists of this node only. These services open after the agent and before the gateway.
public final class ClusterServices implements AutoCloseable {

    static final String COOKIES = "cookies";

    private final Closer closer = new Closer();
    final LocalNode localNode;
    final Optional<Peering> peering;
    /// Provides access to every node, including this node.
    public final Nodes nodes;
    /// The nodes whose stores this node follows. They are known before this node becomes a member.
    public final Supplier<List<Node>> peers;
    /// The cluster views, which include the sessions of all nodes.
    public final Views views;
    public final Sessions sessions;
    public final Admission admission;
    final HandOverCodes codes;
    /// Limits the number of connections to apps on this node that send a greeting when a client connects, such as
    /// Rserve.
    public final ConnectionLimiters connectionLimiters;
    private final Settings settings;
    private final InitialSync initialSync;
    private final BooleanSupplier hasRespondingPeers;
    /// COMPAT(c597d6f5): Reports whether any other node runs an earlier Carrel version that has no replicated store.
    private final Peers legacyPeers;
    private final Optional<SessionTransport> transport;

    /// The components that forward session connections from and to other nodes.
    private record SessionTransport(
            PeerCalls calls, PeerServer peerServer, ClusterAdmission admission, KnownPeers peers) {}

    private interface InitialSync {
        void await(long deadline) throws InterruptedException;
    }

    /// The components that exist only if the node has a cluster key.
    /// @param clusterViews the agent's view, to which cluster membership adds the other nodes
    /// @param probes queries the membership status of other nodes
    /// @param server handles calls from other nodes
    /// @param joins handles join requests, if this node has the cluster's private key
    /// @param webPeerServer accepts peer connections through the public listener, if the settings enable this
    record Peering(
            ClusterTrust trust,
            ClusterViews clusterViews,
            Probes probes,
            NodeServer server,
            Optional<JoinServer> joins,
            Optional<PeerWebSocketEndpoint> webPeerServer) {
        /// Returns the peer addresses of the nodes that can sign certificates. This node received the addresses
        /// when it joined the cluster.
        List<Candidate> issuers() {
            return ClusterServices.issuers(trust);
        }
    }

    /// Loads the cluster key. This method must be called before root privileges are dropped, because only root can
    /// read the key.
    /// @return empty if this is a standalone node
    /// @throws IOException if the key is unusable or unsafe to use; the message says what to do
    public static Optional<ClusterKey> loadKey(Settings settings) throws IOException {
        if (!Files.exists(settings.cluster().key())) return Optional.empty();
        // With an engine, no session runs on this machine, so no session can read the key.
        if (!Privileges.isRoot() && settings.node().engine().isEmpty())
            throw new IOException("a cluster node must be started as root, because only root"
                    + " can run sessions under separate accounts. Under Carrel's"
                    + " own account, any session could read the cluster key "
                    + settings.cluster().key()
                    + ". To run this node without a cluster instead, move the key elsewhere");
        return Optional.of(ClusterKey.open(settings.cluster().key()));
    }

    /// @param listening the socket of the peer port, if it is already open
    /// @param isSearching see [JoinWait.Signs]
    public static ClusterServices open(
            NodeContext node,
            SessionServices local,
            NodeProtocol protocol,
            Optional<ListeningSocket> listening,
            BooleanSupplier isSearching)
            throws IOException {
        if (node.clusterKey.isEmpty()) return new ClusterServices(node, local, protocol);
        ClusterTrust trust = node.closer.add(ClusterTrust.open(
                node.clusterKey.get(),
                node.identity.orElseThrow(),
                StateDirectory.NODE.in(node.settings),
                node.settings.node().roles(),
                node.time));
        return new ClusterServices(node, local, protocol, trust, listening, isSearching);
    }

    /// Creates a cluster of one node.
    private ClusterServices(NodeContext node, SessionServices local, NodeProtocol protocol) {
        settings = node.settings;
        localNode = new LocalNode(node, local, protocol);
        Agent agent = local.agent;
        NodeName me = settings.node().name();
        peering = Optional.empty();
        transport = Optional.empty();
        initialSync = _ -> {};
        hasRespondingPeers = () -> false;
        legacyPeers = List::of;
        peers = List::of;
        views = agent;
        sessions = agent;
        admission = agent;
        codes = node.users.auth.codes();
        connectionLimiters = new ConnectionLimiters();
        nodes = name -> {
            if (!name.equals(me))
                throw new IOException("this node is not part of a cluster, so there are no other nodes");
            return localNode;
        };
    }

    private ClusterServices(
            NodeContext node,
            SessionServices local,
            NodeProtocol protocol,
            ClusterTrust trust,
            Optional<ListeningSocket> listening,
            BooleanSupplier isSearching)
            throws IOException {
        settings = node.settings;
        localNode = new LocalNode(node, local, protocol);
        Agent agent = local.agent;
        ReplicatedStore store = node.store;
        LegacyBridge legacy = node.legacy;
        try {
            NodeName me = settings.node().name();
            legacy.add(new LegacyRevokedNodes(store, trust.revokedNodes().attachTo(store), trust.revokedNodes()));
            PeerCalls calls = closer.add(new PeerCalls(trust));
            ClusterViews clusterViews = closer.add(new ClusterViews(agent));
            KnownPeers knownPeers = new KnownPeers(
                    settings.cluster().web().peerUrls(),
                    Stream.concat(settings.cluster().peers().stream(), issuers(trust).stream())
                            .toList(),
                    Membership.savedPeers(StateDirectory.MEMBERSHIP.in(settings)),
                    clusterViews);
            closer.add(knownPeers.followMembers());
            // The node's roles determine which peers it polls.
            trust.onRenewal(knownPeers::notifyListeners);
            Peers asGateway = knownPeers.map(all -> isGateway(trust) ? all : List.of());
            PeerSessionViews neighbours = closer.add(
                    new PeerSessionViews(trust.node(), clusterViews, asGateway, calls, node.users.statuses, node.time));
            NodeServer server = closer.add(new NodeServer(new NodeServer.Parts(
                    trust, me, localNode, agent, agent, store, legacy, node.users.auth.codes(), protocol)));
            trust.setRenewal(new RemoteCertificateRenewal(calls, knownPeers::peerAddresses));
            Optional<JoinServer> joins = trust.issuer()
                    .map(issuer -> new JoinServer(
                            issuer, id -> isAlive(clusterViews, id), () -> localPeerAddresses(settings), node.audit));
            OptionalInt descriptor =
                    listening.isPresent() ? OptionalInt.of(listening.get().descriptor()) : OptionalInt.empty();
            PeerServer peerServer = closer.add(new PeerServer(
                    address(settings), PeerServerLimits.DEFAULT, trust, agent, agent, server, joins, descriptor));
            store.joinCluster(() -> isGateway(trust));
            StoreReplication records = closer.add(new StoreReplication(trust.node(), knownPeers, calls, store));
            LegacyReplication legacyRecords =
                    closer.add(new LegacyReplication(records.legacyPeers(), calls, trust::roles, legacy, protocol));
            Optional<PeerWebSocketEndpoint> webPeerServer =
                    settings.cluster().web().acceptsPeers()
                            ? Optional.of(closer.add(new PeerWebSocketEndpoint(peerServer)))
                            : Optional.empty();
            RemoteNodes others = new RemoteNodes(calls, neighbours, clusterViews, protocol);
            peering =
                    Optional.of(new Peering(trust, clusterViews, new PeerProbes(calls), server, joins, webPeerServer));
            initialSync = deadline -> {
                neighbours.awaitFirstPoll(deadline);
                records.awaitCaughtUp(deadline);
                legacyRecords.awaitCaughtUp(deadline);
            };
            // Peers that are reached over a WebSocket do not count, because that connection never leads to membership.
            hasRespondingPeers = () -> neighbours.respondingPeers().stream().anyMatch(at -> !(at instanceof PeerUrl));
            legacyPeers = records.legacyPeers();
            peers = () -> knownPeers.peerAddresses().stream()
                    .<Node>map(at -> new RemoteNode(protocol, calls, neighbours, at))
                    .toList();
            views = neighbours;
            sessions = new ClusterSessions(agent, neighbours, others);
            ClusterAdmission gate = closer.add(new ClusterAdmission(agent, neighbours, calls, node.users.statuses));
            admission = gate;
            transport = Optional.of(new SessionTransport(calls, peerServer, gate, knownPeers));
            codes = new ClusterHandoverCodes(agent, node.users.auth.codes(), neighbours, calls);
            connectionLimiters = peerServer.connectionLimiters();
            JoinWait joinWait = new JoinWait(
                    neighbours::current,
                    () -> new JoinWait.Signs(
                            isSearching.getAsBoolean(), clusterViews.sinceNewMember(), peerServer.connectionAges()),
                    node.time);
            nodes = new WaitingNodes(
                    name -> name.equals(me) ? localNode : others.at(name), neighbours::current, joinWait);
            registerMetrics(local.metrics, trust, peerServer.counts());
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /// Loads this node's identity. Call this method before the agent opens.
    ///
    /// If the disk was copied from another node, the agent's journal lists that node's sessions. In that case, this
    /// method moves the journal aside.
    static NodeIdentity identity(Settings settings) throws IOException {
        NodeIdentity me = NodeIdentity.open(StateDirectory.NODE.in(settings));
        if (me.copiedFrom().isEmpty()) return me;
        NodeId other = me.copiedFrom().get();
        Path journal = StateDirectory.AGENT.in(settings).resolve("journal");
        if (Files.exists(journal)) Files.move(journal, journal.resolveSibling("journal.of-" + other));
        return me;
    }

    /// COMPAT(c597d6f5): Synchronizes one type of record with the node metadata, where earlier Carrel versions store
    /// such records. Does nothing unless this node is a gateway.
    public void reconcileLegacyMetadata(LegacyMetadata.Part part) {
        if (isGateway()) closer.add(new LegacyMetadata(List.of(part), views, legacyPeers));
    }

    /// Returns whether this node could form a cluster with at least one of the nodes that currently respond.
    boolean hasRespondingPeers() {
        return hasRespondingPeers.getAsBoolean();
    }

    /// Waits until the other nodes have sent their sessions and sign-outs. A node that does not respond delays this
    /// method by at most the connection timeout.
    void awaitInitialSync(Duration timeout) throws InterruptedException {
        initialSync.await(System.nanoTime() + timeout.toNanos());
    }

    public Optional<ClusterTrust> trust() {
        return peering.map(Peering::trust);
    }

    /// Returns the roles in this node's certificate, or the configured roles on a standalone node.
    public Set<Role> roles() {
        return trust().map(ClusterTrust::roles).orElse(settings.node().roles());
    }

    /// Returns whether this node is standalone or has the gateway role in its certificate. Only a gateway may call
    /// other nodes on behalf of users.
    public boolean isGateway() {
        return trust().isEmpty() || isGateway(trust().get());
    }

    public Gateways gateways() {
        return new Gateways(settings.node().name(), this::isGateway, views);
    }

    private static boolean isGateway(ClusterTrust trust) {
        return trust.roles().contains(Role.GATEWAY);
    }

    /// Creates a join token for a new node. This requires the cluster's private key.
    JoinTokens.Invited invite(Duration lifetime, Set<String> roleNames) {
        if (peering.isEmpty())
            return new JoinTokens.Invited.Impossible(
                    "this node is not part of a cluster; create a cluster with `carrel init`");
        Optional<JoinServer> joins = peering.get().joins();
        if (joins.isEmpty())
            return new JoinTokens.Invited.Impossible("this node does not have the cluster's private key, because it"
                    + " joined with a token; run the command on a node that has the key");
        Set<Role> roles = roleNames.stream()
                .flatMap(roleName -> Role.of(roleName).stream())
                .collect(Collectors.toSet());
        return joins.get()
                .invite(lifetime, roles)
                .<JoinTokens.Invited>map(
                        token -> new JoinTokens.Invited.Token(token.text(), token.id(), token.expires()))
                .orElseGet(JoinTokens.Invited.TooManyTokens::new);
    }

    /// Returns the service that revokes and readmits nodes.
    NodeRevocationService revocations() {
        return new ClusterNodeRevocations(trust(), views);
    }

    private static List<Candidate> issuers(ClusterTrust trust) {
        return trust.issuers().stream().map(Candidate::of).toList();
    }

    private static boolean isAlive(Views members, NodeId id) {
        return members.current().others().values().stream()
                .anyMatch(node -> node.id().equals(id) && node.state() != OtherNode.State.UNREACHABLE);
    }

    private static List<String> localPeerAddresses(Settings settings) {
        try {
            InetAddress address = Membership.address(settings.cluster());
            return List.of(
                    new Candidate(address.getHostAddress(), settings.cluster().peerPort()).toString());
        } catch (IOException unknown) {
            throw new UncheckedIOException("could not determine this node's address", unknown);
        }
    }

    /// Returns the address on which the peer server listens.
    static InetSocketAddress address(Settings settings) {
        Optional<InetAddress> address = settings.cluster().address();
        int port = settings.cluster().peerPort();
        return address.map(it -> new InetSocketAddress(it, port)).orElseGet(() -> new InetSocketAddress(port));
    }

    private static void registerMetrics(Metrics metrics, ClusterTrust trust, PeerServerCounters counts) {
        for (PeerServerCounters.RejectionReason reason : PeerServerCounters.RejectionReason.values())
            metrics.counter(
                    "carrel_door_turned_away",
                    "Number of connections from other nodes that this node"
                            + " rejected, including connections to sessions",
                    Map.of("why", reason.word()),
                    () -> counts.rejections(reason));
        for (PeerRefusals.Cause cause : PeerRefusals.Cause.values())
            metrics.counter(
                    "carrel_peers_refused",
                    "Number of peer certificates that were rejected",
                    Map.of("cause", cause.word()),
                    () -> trust.refusals().count(cause));
        metrics.gauge(
                "carrel_nodes_shut_out",
                "Number of revoked nodes",
                Map.of(),
                () -> trust.revokedNodes().decisions().stream()
                        .filter(RevokedNodeList.RevocationDecision::out)
                        .count());
        metrics.gauge(
                "carrel_door_connections",
                "Number of open connections from other nodes",
                Map.of(),
                counts::connections);
        metrics.gauge(
                "carrel_door_streams",
                "Number of open connections to sessions through the peer port",
                Map.of(),
                counts::streams);
        metrics.counter(
                "carrel_door_opened",
                "Total connections to sessions that were opened through the peer port",
                Map.of(),
                counts::opened);
        metrics.gauge(
                "carrel_certificate_until",
                "Expiry time of this node's certificate, in seconds since 1970",
                Map.of(),
                () -> trust.validUntil().getEpochSecond());
    }

    /// Returns duplicate descriptors of the peer port's socket for a hot restart. The caller must close them. If
    /// native epoll is unavailable, the list is empty, and the new process binds the port itself.
    List<ListeningSocket> listening() throws IOException {
        Optional<UnixChannel> listener = transport.flatMap(it -> it.peerServer().listener());
        if (listener.isEmpty()) return List.of();
        return List.of(new ListeningSocket(
                address(settings), SocketDescriptors.duplicate(listener.get()).getFirst()));
    }

    /// Lets published content on nodes that are only agents reach a gateway.
    void openContentTunnels(Gateway gateway) {
        transport.ifPresent(it -> {
            gateway.tunnelContentUnless(this::isGateway, it.peers()::gatewayAddresses);
            it.peerServer().acceptContentTunnels(gateway.contentListener());
        });
    }

    public int sessionStreams() {
        return transport.map(it -> it.peerServer().sessionStreams()).orElse(0);
    }

    /// Prepares for another process to replace this one. Open connections to sessions survive the next call to
    /// `close`.
    void leave() {
        if (transport.isEmpty()) return;
        SessionTransport stays = transport.get();
        stays.peerServer().leave();
        List.of(stays.calls(), stays.peerServer(), stays.admission()).forEach(closer::release);
    }

    void closeTransport() {
        if (transport.isEmpty()) return;
        SessionTransport left = transport.get();
        left.admission().close();
        left.peerServer().close();
        left.calls().close();
    }

    @Override
    public void close() {
        closer.close();
    }
}
