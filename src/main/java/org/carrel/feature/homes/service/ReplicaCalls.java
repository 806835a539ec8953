package org.carrel.feature.homes.service;

import static org.carrel.cluster.rpc.NodeCall.AGENTS;
import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.Words.Nothing;
import org.carrel.cluster.trust.Peer;
import org.carrel.domain.user.Owner;

/// The calls between nodes that send and restore replicas of home directories.
public final class ReplicaCalls {
    public static final NodeCall<Nothing, ReplicaWords.Kept> REPLICAS =
            new NodeCall<>("/v1/replica/kept", ANY, ANY, Nothing.class, ReplicaWords.Kept.class, ReplicaCalls::replicas);

    /// by a home's machine, of one that may run sessions of its user too
    public static final NodeCall<ReplicaWords.Receive, ReplicaWords.Receiving> RECEIVE = new NodeCall<>(
            "/v1/replica/receive",
            AGENTS,
            AGENTS,
            ReplicaWords.Receive.class,
            ReplicaWords.Receiving.class,
            ReplicaCalls::receive);

    public static final NodeCall<ReplicaWords.Write, Nothing> WRITE =
            new NodeCall<>("/v1/replica/write", AGENTS, AGENTS, ReplicaWords.Write.class, Nothing.class, ReplicaCalls::write);

    public static final NodeCall<ReplicaWords.Read, ReplicaWords.Piece> READ = new NodeCall<>(
            "/v1/replica/read",
            AGENTS,
            AGENTS,
            ReplicaWords.Read.class,
            ReplicaWords.Piece.class,
            ReplicaCalls::read);

    public static final NodeCall<HomeWords.OfUser, ReplicaWords.Restored> RESTORE = new NodeCall<>(
            "/v1/replica/restore",
            GATEWAYS,
            AGENTS,
            HomeWords.OfUser.class,
            ReplicaWords.Restored.class,
            ReplicaCalls::restore);

    public static final NodeCall<HomeWords.OfUser, ReplicaWords.Restored> RECOVER = new NodeCall<>(
            "/v1/replica/recover",
            AGENTS,
            AGENTS,
            HomeWords.OfUser.class,
            ReplicaWords.Restored.class,
            ReplicaCalls::recover);


private ReplicaCalls() {}

public static void addTo(NodeProtocol protocol) {
protocol.add(REPLICAS, RECEIVE, WRITE, READ, RESTORE, RECOVER);
protocol.addClient(ReplicaDesk.class, "replicas of home directories", RemoteReplicas::new);
}

private static ReplicaWords.Kept replicas(NodeServer server, Peer peer, Nothing request) throws InterruptedException {
        return run(server, service -> ReplicaWords.Kept.of(service.kept()));
    }

private static ReplicaWords.Receiving receive(NodeServer server, Peer peer, ReplicaWords.Receive request) throws InterruptedException {
        return run(server, service -> ReplicaWords.Receiving.of(service.receive(request.offer(), peer.node())));
    }

private static Nothing write(NodeServer server, Peer peer, ReplicaWords.Write request) throws InterruptedException {
        return run(server, service -> {
            service.write(request.transfer(), request.bytes());
            return new Nothing();
        });
    }

private static ReplicaWords.Piece read(NodeServer server, Peer peer, ReplicaWords.Read request) throws InterruptedException {
        return run(server, service -> ReplicaWords.Piece.of(service, request));
    }

private static ReplicaWords.Restored restore(NodeServer server, Peer peer, HomeWords.OfUser request) throws InterruptedException {
        return run(server, service -> ReplicaWords.Restored.of(service.restore(Owner.parse(request.user()))));
    }

private static ReplicaWords.Restored recover(NodeServer server, Peer peer, HomeWords.OfUser request) throws InterruptedException {
        return run(server, service -> ReplicaWords.Restored.of(service.recover(Owner.parse(request.user()), peer.node())));
    }

    private interface Operation<T> {
        T apply(ReplicaDesk service) throws IOException, InterruptedException;
    }

    /// A node without replicas, a full disk or an ended transfer is no fault of this program: who asks is told.
    private static <T> T run(NodeServer server, Operation<T> operation) throws InterruptedException {
        try {
            return operation.apply(server.api(ReplicaDesk.class));
        } catch (IOException failed) {
            throw new IllegalArgumentException(String.valueOf(failed.getMessage()), failed);
        }
    }

    
}
