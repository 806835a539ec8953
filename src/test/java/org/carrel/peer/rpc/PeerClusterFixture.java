package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Auth;
import org.carrel.auth.Enrolments;
import org.carrel.auth.ProxyClaims;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.Node;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeId;
import org.carrel.peer.legacy.LegacyBridge;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FullProtocol;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;

/// A test cluster whose nodes serve each other's peer calls.
public final class PeerClusterFixture extends ClusterKeyFixture {

    private final Map<ClusterTrust, ReplicatedStore> stores = new HashMap<>();
    private final Map<ClusterTrust, LegacyBridge> bridges = new HashMap<>();

    private final Map<NodeId, MemoryDisk> disks = new HashMap<>();

    public PeerClusterFixture(Path directory) throws IOException {
        super(directory);
    }

    /// Returns the node's replicated store, which is created on first use.
    public ReplicatedStore store(ClusterTrust trust) {
        return store(trust, Duration.ofMillis(1));
    }

    /// @param replicationTimeout ignored if the node's store already exists
    ReplicatedStore store(ClusterTrust trust, Duration replicationTimeout) {
        return stores.computeIfAbsent(
                trust,
                _ -> closeLater(new ReplicatedStore(
                        disks.computeIfAbsent(trust.node(), _ -> new MemoryDisk()),
                        InstantSource.system(),
                        trust.node().value(),
                        replicationTimeout)));
    }

    /// Returns the node's bridge to earlier versions, which is created on first use.
    public LegacyBridge legacy(ClusterTrust trust) {
        return bridges.computeIfAbsent(trust, _ -> new LegacyBridge(directory.resolve("state-" + trust.node())));
    }

    /// Creates the authentication service of a node, with an in-memory store.
    Auth auth(ClusterTrust trust, UserDirectory users) throws IOException {
        return auth(trust, Stores.inMemory(InstantSource.system()), users);
    }

    Auth auth(ClusterTrust trust, ReplicatedStore store, UserDirectory users) throws IOException {
        return new Auth(
                directory.resolve("auth-" + trust.node()),
                store,
                Accounts.BY_NAME,
                Optional.of(trust.derive("cookies")),
                users,
                new Auth.SignInMethods(List.of(), Enrolments.NONE, ProxyClaims.NONE),
                InstantSource.system(),
                Audit.NONE);
    }

    /// Creates a handler for a node's peer calls that admits no user to any session.
    public NodeServer server(ClusterTrust trust, FakeAgent agent) throws IOException {
        return server(
                trust, agent, new FakeNode(), request -> new Verdict.Absent(), auth(trust, _ -> Optional.empty()));
    }

    NodeServer server(ClusterTrust trust, Views views, Node node, Admission admission, Auth auth) throws IOException {

        return closeLater(new NodeServer(new NodeServer.Parts(
                trust,
                FakeAgent.NODE,
                node,
                views,
                admission,
                store(trust),
                legacy(trust),
                auth.codes(),
                FullProtocol.PROTOCOL)));
    }

    /// Makes the node follow the stores of these peers.
    public StoreReplication follow(ClusterTrust trust, List<InetSocketAddress> peers) {
        return closeLater(
                new StoreReplication(trust.node(), () -> peers, closeLater(new PeerCalls(trust)), store(trust)));
    }

    /// Returns a client that calls the given node from another node over a real peer connection.
    public Node remote(Node node) throws IOException {
        ClusterTrust owner = node("owner", BOTH_ROLES);
        ClusterTrust gateway = node("gateway", Set.of(Role.GATEWAY));
        FakeAgent agent = new FakeAgent(0);
        Admission nobody = _ -> new Verdict.Absent();
        PeerServer peerServer = openPeerServer(
                owner,
                PeerServerLimits.DEFAULT,
                nobody,
                agent,
                server(owner, agent, node, nobody, auth(owner, _ -> Optional.empty())));
        PeerCalls calls = closeLater(new PeerCalls(gateway));
        PeerSessionViews neighbours = closeLater(new PeerSessionViews(
                gateway.node(), agent, List::of, calls, UserStatuses.NONE, InstantSource.system()));
        return new RemoteNode(FullProtocol.PROTOCOL, calls, neighbours, peerServer.address());
    }
}
