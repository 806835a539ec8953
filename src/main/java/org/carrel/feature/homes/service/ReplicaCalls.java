package org.carrel.feature.homes.service;

import static org.carrel.peer.rpc.NodeCall.AGENTS;
import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import org.carrel.cluster.trust.Peer;
import org.carrel.domain.user.Owner;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeMessages.Nothing;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.NodeServer;

/// The calls between nodes that send and restore replicas of home directories.
public final class ReplicaCalls {
    public static final NodeCall<ReplicaMessages.Query, ReplicaMessages.Kept> REPLICAS = new NodeCall<>(
            "/v1/replica/kept",
            ANY,
            ANY,
            ReplicaMessages.Query.class,
            ReplicaMessages.Kept.class,
            (server, _, query) -> run(server, service -> list(service, query)));

    /// Offers a replica of a home directory to another agent. The home node makes this call.
    public static final NodeCall<ReplicaMessages.Receive, ReplicaMessages.Receiving> RECEIVE = new NodeCall<>(
            "/v1/replica/receive",
            AGENTS,
            AGENTS,
            ReplicaMessages.Receive.class,
            ReplicaMessages.Receiving.class,
            (server, peer, request) -> run(
                    server, service -> ReplicaMessages.Receiving.of(service.receive(request.offer(), peer.node()))));

    /// COMPAT(0.17.0): The home node makes this call only if the replica has a fingerprint, so Carrel 0.17.0 never gets
    /// it.
    public static final NodeCall<ReplicaMessages.Confirm, ReplicaMessages.Confirmation> CONFIRM = new NodeCall<>(
            "/v1/replica/confirm",
            AGENTS,
            AGENTS,
            ReplicaMessages.Confirm.class,
            ReplicaMessages.Confirmation.class,
            (server, peer, request) -> run(
                    server, service -> new ReplicaMessages.Confirmation(service.confirm(request.home(), peer.node()))));

    public static final NodeCall<ReplicaMessages.Write, Nothing> WRITE = new NodeCall<>(
            "/v1/replica/write", AGENTS, AGENTS, ReplicaMessages.Write.class, Nothing.class, ReplicaCalls::write);

    public static final NodeCall<ReplicaMessages.Read, ReplicaMessages.Piece> READ = new NodeCall<>(
            "/v1/replica/read",
            AGENTS,
            AGENTS,
            ReplicaMessages.Read.class,
            ReplicaMessages.Piece.class,
            (server, _, request) -> run(server, service -> ReplicaMessages.Piece.of(service, request)));

    public static final NodeCall<HomeMessages.OfUser, ReplicaMessages.Restored> RESTORE = new NodeCall<>(
            "/v1/replica/restore",
            GATEWAYS,
            AGENTS,
            HomeMessages.OfUser.class,
            ReplicaMessages.Restored.class,
            (server, _, request) ->
                    run(server, service -> ReplicaMessages.Restored.of(service.restore(Owner.parse(request.user())))));

    public static final NodeCall<HomeMessages.OfUser, ReplicaMessages.Restored> RECOVER = new NodeCall<>(
            "/v1/replica/recover",
            AGENTS,
            AGENTS,
            HomeMessages.OfUser.class,
            ReplicaMessages.Restored.class,
            (server, peer, request) -> run(
                    server,
                    service -> ReplicaMessages.Restored.of(service.recover(Owner.parse(request.user()), peer.node()))));

    private ReplicaCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(REPLICAS, RECEIVE, CONFIRM, WRITE, READ, RESTORE, RECOVER);
        InventoryCache cache = new InventoryCache();
        protocol.addClient(
                ReplicaService.class, "replicas of home directories", node -> new RemoteReplicas(node, cache));
    }

    private static ReplicaMessages.Kept list(ReplicaService service, ReplicaMessages.Query query)
            throws IOException, InterruptedException {
        String user = query.user();
        return user == null
                ? ReplicaMessages.Kept.of(service.changesSince(query.cursor()))
                : ReplicaMessages.Kept.of(service.inventoryOf(Owner.parse(user)));
    }

    private static Nothing write(NodeServer server, Peer peer, ReplicaMessages.Write request)
            throws InterruptedException {
        return run(server, service -> {
            service.write(request.transfer(), request.bytes());
            return new Nothing();
        });
    }

    private interface Operation<T> {
        T apply(ReplicaService service) throws IOException, InterruptedException;
    }

    /// Runs a replica operation and reports I/O errors to the calling node. Such errors are not bugs: replication
    /// may be off, the disk may be full, or the transfer may have ended.
    private static <T> T run(NodeServer server, Operation<T> operation) throws InterruptedException {
        try {
            return operation.apply(server.api(ReplicaService.class));
        } catch (IOException failed) {
            throw new IllegalArgumentException(String.valueOf(failed.getMessage()), failed);
        }
    }
}
