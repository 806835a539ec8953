package org.carrel.server;

import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.Auth;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.Closer;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.DoorUrl;
import org.carrel.cluster.Invites;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.Peers;
import org.carrel.cluster.Probes;
import org.carrel.cluster.ShutOuts;
import org.carrel.cluster.legacy.LegacyBridge;
import org.carrel.cluster.legacy.LegacyMetadata;
import org.carrel.cluster.legacy.LegacyRevokedNodes;
import org.carrel.cluster.membership.ClusterViews;
import org.carrel.cluster.membership.Membership;
import org.carrel.cluster.rpc.ClusterAdmission;
import org.carrel.cluster.rpc.ClusterCodes;
import org.carrel.cluster.rpc.ClusterSessions;
import org.carrel.cluster.rpc.DoorProbes;
import org.carrel.cluster.rpc.LegacyReplication;
import org.carrel.cluster.rpc.Neighbours;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.RemoteNodes;
import org.carrel.cluster.rpc.RemoteRenewal;
import org.carrel.cluster.rpc.StoreReplication;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.transport.ConnectionLimiters;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorCounts;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.JoinServer;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.transport.WebDoor;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.cluster.trust.PeerRefusals;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.ShutOutList;
import org.carrel.cluster.trust.Trust;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.feature.usage.Books;
import org.carrel.gateway.restart.Listening;
import org.carrel.gateway.restart.Sockets;
import org.carrel.server.metrics.Metrics;
import org.carrel.session.Sessions;
import org.carrel.session.access.Admission;
import org.carrel.session.access.HandOverCodes;
import org.carrel.session.agent.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster as this node's parts see it, and the door by which the others see this node. Where there is no cluster
/// key it is a cluster of one. Opened behind the agent and before the gateway.
public final class ClusterServices implements AutoCloseable {
    
    static final String COOKIES = "cookies";

    private final Closer closer = new Closer();
final LocalNode localNode;
    final Optional<Peering> peering;
    /// each machine, this one too
    public final Nodes nodes;
    /// with the sessions of all nodes
    public final Views views;
    public final Sessions sessions;
    public final Admission admission;
    final HandOverCodes codes;
    /// of this node's workloads that speak first
    public final ConnectionLimiters gates;
    private final Settings settings;
    private final Heard heard;
    private final BooleanSupplier othersAnswer;
    /// whether a peer runs a version without the replicated store
    private final BooleanSupplier hasLegacyPeers;
    private final Optional<Carrying> carrying;

    /// What connections to sessions need, of this node's users and of others'.
    private record Carrying(PeerCalls calls, Door door, ClusterAdmission admission) {}

    private interface Heard {
        void await(long deadline) throws InterruptedException;
    }

    /// What there is only with a cluster key.
    /// @param wide    the agent's view, where membership puts the other nodes
    /// @param probes  of other nodes' place in the cluster
    /// @param server  answers the others
    /// @param joins   where the cluster's private key is
    /// @param webDoor what the public listener leads to, where the settings want it
    record Peering(
            Trust trust,
            ClusterViews wide,
            Probes probes,
            NodeServer server,
            Optional<JoinServer> joins,
            Optional<WebDoor> webDoor) {
        /// doors of nodes that can sign, as they were named when this node joined
        List<Candidate> issuers() {
            return ClusterServices.issuers(trust);
        }
    }

    /// To be asked while root: as root's it can be read by nobody else.
    /// @return empty where this node is alone
    /// @throws IOException when it can't be used, or must not be; the message says what to do
    static Optional<ClusterKey> key(Settings settings) throws IOException {
        if (!Files.exists(settings.cluster().key())) return Optional.empty();
        if (!Privileges.isRoot())
            throw new IOException("a cluster node must be started as root, because only root"
                    + " can run sessions under separate accounts. Under Carrel's"
                    + " own account, any session could read the cluster key "
                    + settings.cluster().key()
                    + ". To run this node without a cluster instead, move the key elsewhere");
        return Optional.of(ClusterKey.open(settings.cluster().key()));
    }

    /// @param listening the socket of the peer port, if it is already open
static ClusterServices open(NodeContext node, SessionServices local, NodeProtocol protocol, Optional<Listening> listening) throws IOException {
if (node.clusterKey.isEmpty()) return new ClusterServices(node, local, protocol);
Trust trust = node.closer.add(Trust.open(node.clusterKey.get(), node.identity.orElseThrow(), Launchers.nodeDirectory(node.settings), node.settings.node().roles(), node.time));
return new ClusterServices(node, local, protocol, trust, listening);
}

/// Creates a cluster of one node.
private ClusterServices(NodeContext node, SessionServices local, NodeProtocol protocol) {
settings = node.settings;
localNode = new LocalNode(node, local, protocol);
Agent agent = local.agent;
NodeName me = settings.node().name();
        peering = Optional.empty();
        carrying = Optional.empty();
        heard = _ -> {};
        othersAnswer = () -> false;
        hasLegacyPeers = () -> false;
        views = agent;
        sessions = agent;
        admission = agent;
        codes = node.users.auth.codes();
        gates = new ConnectionLimiters();
        nodes = name -> {
            if (!name.equals(me))
                throw new IOException("this node is not part of a cluster, so there are no other nodes");
            return localNode;
        };
    }

    private ClusterServices(NodeContext node, SessionServices local, NodeProtocol protocol, Trust trust, Optional<Listening> listening) throws IOException {
settings = node.settings;
localNode = new LocalNode(node, local, protocol);
Agent agent = local.agent;
ReplicatedStore store = node.store;
LegacyBridge legacy = node.legacy;
try {
            NodeName me = settings.node().name();
            legacy.add(new LegacyRevokedNodes(store, trust.shutOut().keepIn(store), trust.shutOut()));
            PeerCalls calls = closer.add(new PeerCalls(trust));
            ClusterViews wide = closer.add(new ClusterViews(agent));
            ScheduledExecutorService lookout = Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("door-lookout").factory());
            closer.add(lookout::shutdownNow); // its own close would wait for a name that is being looked up
            Peers doors = new KnownDoors(
                    settings.cluster().web().doors(),
                    Stream.concat(settings.cluster().peers().stream(), issuers(trust).stream())
                            .toList(),
                    Membership.remembered(Launchers.membershipDirectory(settings)),
                    wide);
            Peers asGateway = () -> isGateway(trust) ? doors.doors() : List.of();
            Neighbours neighbours = closer.add(new Neighbours(trust.node(), wide, lookout, asGateway, calls, node.users.statuses, node.time));
            NodeServer server = closer.add(
                    new NodeServer(new NodeServer.Parts(trust, me, localNode, agent, agent, store, legacy, node.users.auth.codes(), protocol)));
            trust.renewBy(new RemoteRenewal(calls, doors::doors));
            Optional<JoinServer> joins = trust.issuer()
                    .map(issuer -> new JoinServer(issuer, id -> isAlive(wide, id), () -> ownDoors(settings), node.audit));
            OptionalInt descriptor =
                    listening.isPresent() ? OptionalInt.of(listening.get().descriptor()) : OptionalInt.empty();
            Door door = closer.add(
                    Door.open(address(settings), DoorLimits.DEFAULT, trust, agent, agent, server, joins, descriptor));
            store.joinCluster(() -> isGateway(trust));
            StoreReplication records = closer.add(new StoreReplication(trust.node(), lookout, doors, calls, store));
            LegacyReplication legacyRecords =
                    closer.add(new LegacyReplication(lookout, records::legacyPeers, calls, trust::roles, legacy, protocol));
            Optional<WebDoor> webDoor =
                    settings.cluster().web().door() ? Optional.of(closer.add(new WebDoor(door))) : Optional.empty();
            RemoteNodes others = new RemoteNodes(calls, neighbours, wide, protocol);
            peering = Optional.of(new Peering(trust, wide, new DoorProbes(calls), server, joins, webDoor));
            heard = deadline -> {
                neighbours.awaitAsked(deadline);
                records.awaitCaughtUp(deadline);
                legacyRecords.awaitCaughtUp(deadline);
            };
            // by a WebSocket a node reaches others without ever being a member
            othersAnswer = () -> neighbours.doors().stream().anyMatch(at -> !(at instanceof DoorUrl));
            hasLegacyPeers = () -> !records.legacyPeers().isEmpty();
            views = neighbours;
            sessions = new ClusterSessions(agent, neighbours, others);
            ClusterAdmission gate = closer.add(new ClusterAdmission(agent, neighbours, calls, node.users.statuses));
            admission = gate;
            carrying = Optional.of(new Carrying(calls, door, gate));
            codes = new ClusterCodes(agent, node.users.auth.codes(), neighbours, calls);
            gates = door.gates();
            nodes = name -> name.equals(me) ? localNode : others.at(name);
            bind(local.metrics, trust, door.counts());
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /// Call this before the agent opens. If the disk was copied from another node, the journal lists that node's sessions, so
/// it is moved aside.
static NodeIdentity identity(Settings settings) throws IOException {
        NodeIdentity me = NodeIdentity.open(Launchers.nodeDirectory(settings));
        if (me.copiedFrom().isEmpty()) return me;
        NodeId other = me.copiedFrom().get();
        Path journal = Launchers.agentDirectory(settings).resolve("journal");
        if (Files.exists(journal)) Files.move(journal, journal.resolveSibling("journal.of-" + other));
        return me;
    }

    /// Keeps one kind of record in step with the node metadata, where earlier versions store it. Only gateways do this.
public void reconcileLegacyMetadata(LegacyMetadata.Part part) { if (isGateway()) closer.add(new LegacyMetadata(List.of(part), views, hasLegacyPeers)); }

/// Whether there are other nodes that this one may become a member with.
    boolean othersAnswer() {
        return othersAnswer.getAsBoolean();
    }

    /// Waits until the other nodes have told what runs there and who signed out. One that doesn't answer is waited for
    /// as long at most as a connection takes.
    void awaitOthers(Duration patience) throws InterruptedException {
        heard.await(System.nanoTime() + patience.toNanos());
    }

    public Optional<Trust> trust() {
        return peering.map(Peering::trust);
    }

    /// Those of its certificate; alone those of the settings.
    public Set<Role> roles() {
        return trust().map(Trust::roles).orElse(settings.node().roles());
    }

    /// By its certificate. Else the other nodes answer nothing that is asked for a user.
    public boolean isGateway() {
        return trust().isEmpty() || isGateway(trust().get());
    }

    private static boolean isGateway(Trust trust) {
        return trust.roles().contains(Role.GATEWAY);
    }

    /// Tokens for machines that shall become nodes; only where the cluster's private key is.
    Invites.Invited invite(Duration life, Set<String> words) {
        if (peering.isEmpty())
            return new Invites.Invited.Impossible(
                    "this node is not part of a cluster; create a cluster with `carrel init`");
        Optional<JoinServer> joins = peering.get().joins();
        if (joins.isEmpty())
            return new Invites.Invited.Impossible("this node does not have the cluster's private key, because it"
                    + " joined with a token; run the command on a node that has the key");
        Set<Role> roles = words.stream().flatMap(word -> Role.of(word).stream()).collect(Collectors.toSet());
        return joins.get()
                .invite(life, roles)
                .<Invites.Invited>map(token -> new Invites.Invited.Token(token.text(), token.id(), token.expires()))
                .orElseGet(Invites.Invited.Crowded::new);
    }

    /// Machines that are let in no more.
    ShutOuts shutOuts() {
        return new ClusterShutOuts(trust(), views);
    }

    private static List<Candidate> issuers(Trust trust) {
        return trust.issuers().stream().map(Candidate::of).toList();
    }

    private static boolean isAlive(Views members, NodeId id) {
        return members.current().others().values().stream()
                .anyMatch(node -> node.id().equals(id) && node.state() != OtherNode.State.UNREACHABLE);
    }

    private static List<String> ownDoors(Settings settings) {
        try {
            InetAddress address = Membership.address(settings.cluster());
            return List.of(
                    new Candidate(address.getHostAddress(), settings.cluster().door()).toString());
        } catch (IOException unknown) {
            throw new UncheckedIOException("could not determine this node's address", unknown);
        }
    }

    /// where the door listens
    static InetSocketAddress address(Settings settings) {
        Optional<InetAddress> address = settings.cluster().address();
        int port = settings.cluster().door();
        return address.map(it -> new InetSocketAddress(it, port)).orElseGet(() -> new InetSocketAddress(port));
    }

    private static void bind(Metrics metrics, Trust trust, DoorCounts counts) {
        for (DoorCounts.Turned why : DoorCounts.Turned.values())
            metrics.counter(
                    "carrel_door_turned_away",
                    "Number of connections from other nodes that this node"
                            + " rejected, including connections to sessions",
                    Map.of("why", why.word()),
                    () -> counts.turned(why));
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
                () -> trust.shutOut().words().stream()
                        .filter(ShutOutList.Word::out)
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

    /// Second descriptors of the door's socket; owned by the caller. None without native epoll: then its port is free
    /// for whoever comes after.
    List<Listening> listening() throws IOException {
        Optional<UnixChannel> listener = carrying.flatMap(it -> it.door().listener());
        if (listener.isEmpty()) return List.of();
        return List.of(
                new Listening(address(settings), Sockets.of(listener.get()).getFirst()));
    }

    int sessionStreams() {
        return carrying.map(it -> it.door().sessionStreams()).orElse(0);
    }

    /// Another program takes this one's place. What is under way to sessions goes on behind the next `close`.
    void leave() {
        if (carrying.isEmpty()) return;
        Carrying stays = carrying.get();
        stays.door().leave();
        List.of(stays.calls(), stays.door(), stays.admission()).forEach(closer::release);
    }

    void closeRest() {
        if (carrying.isEmpty()) return;
        Carrying left = carrying.get();
        left.admission().close();
        left.door().close();
        left.calls().close();
    }

@Override public void close() { closer.close(); }
}
