package org.carrel.cluster.rpc;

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
import org.carrel.cluster.legacy.LegacyBridge;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.Lab;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeId;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FullProtocol;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;

/// Nodes of a cluster that answer each other.
public final class PeerLab extends Lab {

    private final Map<Trust, ReplicatedStore> stores = new HashMap<>();
    private final Map<Trust, LegacyBridge> bridges = new HashMap<>();

    private final Map<NodeId, MemoryDisk> disks = new HashMap<>();

    public PeerLab(Path directory) throws IOException {
        super(directory);
    }

    /// The node's replicated store; always the same one.
    public ReplicatedStore store(Trust trust) {
        return store(trust, Duration.ofMillis(1));
    }

    /// @param replicationTimeout counts only in the first call for this node
    ReplicatedStore store(Trust trust, Duration replicationTimeout) {
        return stores.computeIfAbsent(
                trust,
                _ -> keep(new ReplicatedStore(
                        disks.computeIfAbsent(trust.node(), _ -> new MemoryDisk()),
                        InstantSource.system(),
                        trust.node().value(),
                        replicationTimeout)));
    }

    /// What the node answers to earlier versions; always the same one.
    public LegacyBridge legacy(Trust trust) {
        return bridges.computeIfAbsent(trust, _ -> new LegacyBridge(directory.resolve("state-" + trust.node())));
    }

    /// who signs in at a node
    Auth auth(Trust trust, UserDirectory users) throws IOException {
        return auth(trust, Stores.inMemory(InstantSource.system()), users);
    }

    Auth auth(Trust trust, ReplicatedStore store, UserDirectory users) throws IOException {
        return Auth.open(
                directory.resolve("auth-" + trust.node()),
                store,
                Accounts.BY_NAME,
                Optional.of(trust.derive("cookies")),
                users,
                List.of(),
                Enrolments.NONE,
                ProxyClaims.NONE,
                InstantSource.system(),
                Audit.NONE);
    }

    /// What a node answers the others. Nobody is admitted by it.
    public NodeServer server(Trust trust, FakeAgent agent) throws IOException {
        return server(
                trust, agent, new FakeNode(), request -> new Verdict.Absent(), auth(trust, _ -> Optional.empty()));
    }

    NodeServer server(Trust trust, Views views, Node node, Admission admission, Auth auth) throws IOException {

        return keep(new NodeServer(new NodeServer.Parts(
                trust, FakeAgent.NODE, node, views, admission, store(trust), legacy(trust), auth.codes(), FullProtocol.PROTOCOL)));
    }

    /// Makes the node follow the stores of these peers.
    public StoreReplication follow(Trust trust, List<InetSocketAddress> peers) {
        return keep(
                new StoreReplication(trust.node(), lookout(), () -> peers, keep(new PeerCalls(trust)), store(trust)));
    }

    /// The same node, asked by another one through its door.
    public Node elsewhere(Node node) throws IOException {
        Trust owner = node("owner", BOTH);
        Trust gateway = node("gateway", Set.of(Role.GATEWAY));
        FakeAgent agent = new FakeAgent(0);
        Admission nobody = _ -> new Verdict.Absent();
        Door door = door(
                owner,
                DoorLimits.DEFAULT,
                nobody,
                agent,
                server(owner, agent, node, nobody, auth(owner, _ -> Optional.empty())));
        PeerCalls calls = keep(new PeerCalls(gateway));
        Neighbours neighbours = keep(new Neighbours(
                gateway.node(), agent, lookout(), List::of, calls, UserStatuses.NONE, InstantSource.system()));
        return new RemoteNode(FullProtocol.PROTOCOL, calls, neighbours, door.address());
    }
}
