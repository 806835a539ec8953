package org.carrel.peer.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.jspecify.annotations.Nullable;

/// Wraps one Pekko actor system, which joins the cluster, lists its members and replicates their gossip. This class
/// makes no membership decisions. Each membership run creates a new instance in the same process.
final class PekkoCluster implements AutoCloseable {
    private static final String ID_ROLE = "id.";
    private static final String NAME_ROLE = "name.";
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(8);

    /// The configuration of the actor system.
    /// @param host the canonical host address, without IPv6 brackets
    /// @param port the port to listen on, or 0 for any free port
    /// @param tls the TLS provider, or empty for unencrypted connections in loopback tests
    /// @param registry the registry of failure detectors
    /// @param onMembersChanged called on a Pekko thread when the member list changes; must not block
    record Setup(
            String cluster,
            NodeId id,
            NodeName name,
            String host,
            int port,
            Optional<TlsEngines> tls,
            PhiFailureDetectors registry,
            Runnable onMembersChanged) {}

    /// An entry in Pekko's member list.
    /// @param self the member's address and run ID, in the format of `MembershipClaim.self`
    /// @param joining whether the member has been admitted but is not yet up on all nodes
    /// @param reachable true unless a monitoring node reports the member as unreachable
    record MemberInfo(
            NodeId id,
            NodeName name,
            String address,
            String self,
            int upNumber,
            boolean joining,
            boolean leaving,
            boolean reachable) {}

    /// Caches the member list for one cluster state. Pekko's states are immutable, so they can be compared by
    /// identity.
    private record CachedMembers(@Nullable CurrentClusterState state, List<MemberInfo> members) {}

    private final ActorSystem system;
    private final ActorRef gossip;
    private final Cluster cluster;
    private final String address;
    private final String runId;
    private final Map<NodeId, GossipActor.NodeEntries> receivedGossip = new ConcurrentHashMap<>();
    private final AtomicReference<String> publishedAbout = new AtomicReference<>("");
    private volatile CachedMembers cachedMembers = new CachedMembers(null, List.of());

    /// Starts the actor system, which takes several seconds.
    /// @throws IOException if the address cannot be bound
    PekkoCluster(Setup setup) throws IOException {
        String name = "carrel-" + setup.cluster();
        BootstrapSetup boot = BootstrapSetup.create(config(setup));
        ActorSystemSetup all = setup.tls()
                .map(tls -> ActorSystemSetup.create(boot, SSLEngineProviderSetup.create(_ -> tls)))
                .orElseGet(() -> ActorSystemSetup.create(boot));
        try {
            system = ActorSystem.create(name, all);
        } catch (Exception refused) {
            // Scala does not declare checked exceptions, such as the TimeoutException thrown on an overloaded machine.
            throw new IOException(
                    "could not listen for cluster membership traffic on " + setup.host() + ":" + setup.port() + ": "
                            + rootMessage(refused),
                    refused);
        }
        cluster = Cluster.get(system);
        gossip = system.actorOf(Props.create(
                GossipActor.class, () -> new GossipActor(setup.id(), receivedGossip, setup.onMembersChanged())));
        system.actorOf(Props.create(GossipPacer.class, GossipPacer::new));
        address = hostAndPort(cluster.selfAddress());
        runId = Long.toHexString(cluster.selfUniqueAddress().longUid());
    }

    private static String rootMessage(Throwable thrown) {
        Throwable cause = thrown;
        while (cause.getCause() != null && cause.getCause() != cause) cause = cause.getCause();
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    private static Config config(Setup setup) {
        String host = setup.host().indexOf(':') >= 0 ? "[" + setup.host() + "]" : setup.host();
        Map<String, Object> own = Map.of(
                "pekko.remote.artery.canonical.hostname",
                host,
                "pekko.remote.artery.canonical.port",
                setup.port(),
                "pekko.remote.artery.transport",
                setup.tls().isPresent() ? "tls-tcp" : "tcp",
                "pekko.cluster.roles",
                List.of(ID_ROLE + setup.id().value(), NAME_ROLE + setup.name().value()),
                "pekko.cluster.failure-detector." + PhiFailureDetectors.KEY,
                setup.registry().id(),
                "pekko.cluster.failure-detector.implementation-class",
                PhiFailureDetector.class.getName());
        return ConfigFactory.parseMap(own).withFallback(Defaults.CONFIG).resolve();
    }

    private static final class Defaults {
        static final Config CONFIG = ConfigFactory.parseResources(PekkoCluster.class, "/peer/membership/cluster.conf")
                .withFallback(ConfigFactory.defaultReference(PekkoCluster.class.getClassLoader()));
    }

    /// Returns this node's Pekko address as host:port.
    String address() {
        return address;
    }

    /// Returns an ID that differs for each start of the actor system.
    String runId() {
        return runId;
    }

    /// Joins a cluster.
    /// @param address the address of a member, or this node's own address to form a new cluster
    void join(String address) {
        cluster.join(
                AddressFromURIString.parse(cluster.selfAddress().protocol() + "://" + system.name() + "@" + address));
    }

    /// Returns whether this node has joined or formed a cluster and is not leaving it.
    boolean isMember() {
        MemberStatus own = cluster.selfMember().status();
        return !cluster.isTerminated()
                && (own == MemberStatus.up() || own == MemberStatus.weaklyUp() || own == MemberStatus.joining())
                && cluster.state().getMembers().iterator().hasNext();
    }

    /// Returns whether this node was removed from the cluster or the actor system has terminated. In either case,
    /// this instance cannot become a member again.
    boolean isOver() {
        return cluster.isTerminated()
                || system.whenTerminated().isCompleted()
                || cluster.selfMember().status() == MemberStatus.down();
    }

    /// Returns all members, including this node, oldest first.
    List<MemberInfo> members() {
        CurrentClusterState state = cluster.state();
        CachedMembers before = cachedMembers;
        if (before.state() == state) return before.members();
        List<MemberInfo> members = List.copyOf(members(state));
        cachedMembers = new CachedMembers(state, members);
        return members;
    }

    private static List<MemberInfo> members(CurrentClusterState state) {
        Set<Member> unreachable = state.getUnreachable();
        List<MemberInfo> members = new ArrayList<>();
        for (Member member : state.getMembers())
            toMemberInfo(member, !unreachable.contains(member)).ifPresent(members::add);
        for (Member member : unreachable)
            if (members.stream().noneMatch(it -> it.self().equals(self(member))))
                toMemberInfo(member, false).ifPresent(members::add);
        members.sort(Comparator.comparingInt(MemberInfo::upNumber).thenComparing(MemberInfo::self));
        return members;
    }

    private static Optional<MemberInfo> toMemberInfo(Member member, boolean reachable) {
        MemberStatus status = member.status();
        if (status == MemberStatus.removed() || status == MemberStatus.down()) return Optional.empty();
        try {
            return Optional.of(new MemberInfo(
                    new NodeId(role(member, ID_ROLE)),
                    new NodeName(role(member, NAME_ROLE)),
                    hostAndPort(member.address()),
                    self(member),
                    member.upNumber(),
                    status == MemberStatus.joining(),
                    status == MemberStatus.leaving() || status == MemberStatus.exiting(),
                    reachable));
        } catch (IllegalArgumentException nameless) {
            return Optional.empty(); // Every Carrel node has an ID, so this member is not a Carrel node.
        }
    }

    private static String role(Member member, String prefix) {
        for (String role : member.getRoles()) if (role.startsWith(prefix)) return role.substring(prefix.length());
        return "";
    }

    private static String self(Member member) {
        return hostAndPort(member.address()) + "#"
                + Long.toHexString(member.uniqueAddress().longUid());
    }

    private static String hostAndPort(Address address) {
        return address.hostPort().substring(address.hostPort().lastIndexOf('@') + 1);
    }

    /// Publishes this node's gossip entries. Only changed entries are transmitted.
    /// @param minTimestamp the minimum timestamp for last-writer-wins merging. It must increase each time the
    ///     membership service starts
    void publish(Map<String, String> entries, long minTimestamp) {
        // This entry rarely changes. It lists the apps, which other nodes cannot place here until it arrives.
        String about = entries.getOrDefault(NodeGossip.ABOUT, "");
        boolean isUrgent = !about.equals(publishedAbout.getAndSet(about));
        gossip.tell(new GossipActor.Command.Publish(Map.copyOf(entries), minTimestamp, isUrgent), ActorRef.noSender());
    }

    void subscribeTo(NodeId node) {
        gossip.tell(new GossipActor.Command.SubscribeTo(node), ActorRef.noSender());
    }

    Map<NodeId, GossipActor.NodeEntries> receivedGossip() {
        return receivedGossip;
    }

    /// Marks a member as down, which removes it from every node's member list.
    void markDown(String address) {
        cluster.down(
                AddressFromURIString.parse(cluster.selfAddress().protocol() + "://" + system.name() + "@" + address));
    }

    /// Lets Pekko's leader remove the members that are down without waiting for the unreachable members. A restarted
    /// node cannot join until its old run is removed.
    ///
    /// Pekko has no public way to do this. Its internal message `ExitingConfirmed` makes the leader stop waiting
    /// for a member. That member keeps its status unless it leaves the cluster itself.
    void unblockRemovals() {
        CurrentClusterState state = cluster.state();
        if (state.unreachable().isEmpty() || state.leader().isEmpty()) return;
        if (StreamSupport.stream(state.getMembers().spliterator(), false).noneMatch(PekkoCluster::isDown)) return;
        String leader = cluster.clusterCore().path().toStringWithAddress(state.getLeader());
        for (Member member : state.getUnreachable())
            if (!isDown(member))
                system.actorSelection(leader)
                        .tell(new InternalClusterAction.ExitingConfirmed(member.uniqueAddress()), ActorRef.noSender());
    }

    private static boolean isDown(Member member) {
        return member.status() == MemberStatus.down();
    }

    /// Leaves the cluster gracefully, so that the other nodes stop expecting heartbeats from this node.
    void leave(Duration timeout) throws InterruptedException {
        cluster.leave(cluster.selfAddress());
        // Count sleeps instead of elapsed time, because a paused process cannot notify the other nodes.
        for (long pauses = timeout.toMillis() / 50; pauses > 0 && !cluster.isTerminated(); pauses--)
            TimeUnit.MILLISECONDS.sleep(50);
    }

    /// Shuts down without notifying the other nodes, which then see this node as unreachable.
    @Override
    public void close() {
        system.terminate();
        try {
            system.getWhenTerminated().toCompletableFuture().get(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException slow) {
            system.log().warning("the cluster membership service did not shut down in time cause={}", slow.toString());
        }
    }
}
