package org.carrel.feature.homes.service;

import static org.carrel.peer.rpc.NodeCall.AGENTS;
import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.cluster.trust.Peer;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeMessages.Nothing;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.NodeServer;

/// The calls between nodes that locate and move home directories.
public final class HomeCalls {
    public static final NodeCall<HomeMessages.LocationsRequest, HomeMessages.Locations> LOCATIONS = new NodeCall<>(
            "/v1/home/locations",
            ANY,
            ANY,
            HomeMessages.LocationsRequest.class,
            HomeMessages.Locations.class,
            HomeCalls::locations);

    public static final NodeCall<HomeMessages.Fetch, HomeMessages.MaybeMove> FETCH = new NodeCall<>(
            "/v1/home/fetch",
            GATEWAYS,
            AGENTS,
            HomeMessages.Fetch.class,
            HomeMessages.MaybeMove.class,
            (server, _, request) ->
                    HomeMessages.MaybeMove.of(homes(server).fetch(Owner.parse(request.user()), request.files())));

    public static final NodeCall<HomeMessages.OfUser, HomeMessages.MaybeMove> LATEST = new NodeCall<>(
            "/v1/home/latest",
            ANY,
            ANY,
            HomeMessages.OfUser.class,
            HomeMessages.MaybeMove.class,
            (server, _, request) -> HomeMessages.MaybeMove.of(homes(server).latest(Owner.parse(request.user()))));

    static final NodeCall<Nothing, HomeMessages.Overview> OVERVIEW = new NodeCall<>(
            "/v1/home/overview",
            GATEWAYS,
            AGENTS,
            Nothing.class,
            HomeMessages.Overview.class,
            (server, _, _) -> HomeMessages.Overview.of(homes(server).overview()));

    /// A node that is being emptied asks before it gives up the only replicas.
    public static final NodeCall<Nothing, HomeMessages.OnDisk> ON_DISK = new NodeCall<>(
            "/v1/home/on-disk",
            AGENTS,
            AGENTS,
            Nothing.class,
            HomeMessages.OnDisk.class,
            (server, _, _) -> HomeMessages.OnDisk.of(homes(server).homesOnDisk()));

    /// A user's new home node sends this call to the previous home node to start the transfer.
    public static final NodeCall<HomeMessages.Open, HomeMessages.Opened> OPEN = new NodeCall<>(
            "/v1/home/open",
            AGENTS,
            ANY,
            HomeMessages.Open.class,
            HomeMessages.Opened.class,
            (server, _, request) -> HomeMessages.Opened.of(homes(server).open(request.order())));

    /// Agents may call too, because a node that is being emptied sends its homes away.
    public static final NodeCall<HomeMessages.Bring, HomeMessages.MaybeMove> BRING = new NodeCall<>(
            "/v1/home/bring",
            ANY,
            AGENTS,
            HomeMessages.Bring.class,
            HomeMessages.MaybeMove.class,
            (server, _, request) -> HomeMessages.MaybeMove.of(homes(server)
                    .fetch(Owner.parse(request.user()), MoveReason.of(request.reason()), request.timeLimit())));

    public static final NodeCall<HomeMessages.Cancel, HomeMessages.Progress> PROGRESS = new NodeCall<>(
            "/v1/home/progress",
            AGENTS,
            ANY,
            HomeMessages.Cancel.class,
            HomeMessages.Progress.class,
            (server, _, request) -> HomeMessages.Progress.of(homes(server).progress(request.parcel())));

    public static final NodeCall<HomeMessages.Cancel, HomeRecord> COMMIT = new NodeCall<>(
            "/v1/home/commit", AGENTS, ANY, HomeMessages.Cancel.class, HomeRecord.class, HomeCalls::commit);

    public static final NodeCall<HomeMessages.PieceRequest, HomeMessages.Piece> PIECE = new NodeCall<>(
            "/v1/home/piece",
            AGENTS,
            ANY,
            HomeMessages.PieceRequest.class,
            HomeMessages.Piece.class,
            (server, _, request) -> HomeMessages.Piece.of(homes(server), request));

    public static final NodeCall<HomeMessages.Cancel, Nothing> CANCEL =
            new NodeCall<>("/v1/home/cancel", AGENTS, ANY, HomeMessages.Cancel.class, Nothing.class, HomeCalls::cancel);

    public static final NodeCall<HomeMessages.Line, Nothing> ARRIVED =
            new NodeCall<>("/v1/home/arrived", AGENTS, ANY, HomeMessages.Line.class, Nothing.class, HomeCalls::arrived);

    private HomeCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(LOCATIONS, FETCH, LATEST, ON_DISK, BRING, OPEN, PROGRESS, PIECE, COMMIT, CANCEL, ARRIVED);
        RemoteMovePlanner.addTo(protocol);
        protocol.add(OVERVIEW);
        protocol.addClient(HomeService.class, "local home directories", RemoteHomes::new);
    }

    private static HomeMessages.Locations locations(NodeServer server, Peer peer, HomeMessages.LocationsRequest request)
            throws IOException, InterruptedException {
        BucketDigests known = request.known();
        return HomeMessages.Locations.of(
                known == null ? homes(server).locations() : homes(server).locationsDifferingFrom(known));
    }

    private static HomeRecord commit(NodeServer server, Peer peer, HomeMessages.Cancel request)
            throws InterruptedException {
        try {
            return HomeRecord.of(homes(server).commit(request.parcel()));
        } catch (IOException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    private static Nothing cancel(NodeServer server, Peer peer, HomeMessages.Cancel request)
            throws IOException, InterruptedException {
        homes(server).cancel(request.parcel());
        return new Nothing();
    }

    private static Nothing arrived(NodeServer server, Peer peer, HomeMessages.Line request)
            throws IOException, InterruptedException {
        homes(server).arrived(Owner.parse(request.user()), request.entry());
        return new Nothing();
    }

    private static HomeService homes(NodeServer server) {
        try {
            return server.api(HomeService.class);
        } catch (IOException shared) {
            throw new IllegalArgumentException(shared.getMessage(), shared);
        }
    }
}
