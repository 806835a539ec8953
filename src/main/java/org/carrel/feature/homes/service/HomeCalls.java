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
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// The calls between nodes that locate and move home directories.
public final class HomeCalls {
    public static final NodeCall<Nothing, HomeWords.Book> LOCATIONS =
            new NodeCall<>("/v1/home/locations", ANY, ANY, Nothing.class, HomeWords.Book.class, HomeCalls::locations);

    public static final NodeCall<HomeWords.Fetch, HomeWords.MaybeMove> FETCH = new NodeCall<>(
            "/v1/home/fetch",
            GATEWAYS,
            AGENTS,
            HomeWords.Fetch.class,
            HomeWords.MaybeMove.class,
            HomeCalls::fetch);

    public static final NodeCall<HomeWords.OfUser, HomeWords.MaybeMove> LATEST = new NodeCall<>(
            "/v1/home/latest",
            GATEWAYS,
            ANY,
            HomeWords.OfUser.class,
            HomeWords.MaybeMove.class,
            HomeCalls::latest);

    /// by the machine that becomes somebody's home, of the one that was it
    public static final NodeCall<HomeWords.Open, HomeWords.Opened> OPEN =
            new NodeCall<>("/v1/home/open", AGENTS, ANY, HomeWords.Open.class, HomeWords.Opened.class, HomeCalls::open);

    public static final NodeCall<HomeWords.AskPiece, HomeWords.Piece> PIECE =
            new NodeCall<>("/v1/home/piece", AGENTS, ANY, HomeWords.AskPiece.class, HomeWords.Piece.class, HomeCalls::piece);

    public static final NodeCall<HomeWords.Cancel, Nothing> CANCEL =
            new NodeCall<>("/v1/home/cancel", AGENTS, ANY, HomeWords.Cancel.class, Nothing.class, HomeCalls::cancel);

    public static final NodeCall<HomeWords.Line, Nothing> ARRIVED =
            new NodeCall<>("/v1/home/arrived", AGENTS, ANY, HomeWords.Line.class, Nothing.class, HomeCalls::arrived);


private HomeCalls() {}

public static void addTo(NodeProtocol protocol) {
protocol.add(LOCATIONS, FETCH, LATEST, OPEN, PIECE, CANCEL, ARRIVED);
protocol.addClient(HomeDesk.class, "local home directories", RemoteHomes::new);
}

private static HomeWords.Book locations(NodeServer server, Peer peer, Nothing request) throws IOException, InterruptedException {
        return HomeWords.Book.of(homes(server).book());
    }

private static HomeWords.MaybeMove fetch(NodeServer server, Peer peer, HomeWords.Fetch request) throws IOException, InterruptedException {
        return HomeWords.MaybeMove.of(homes(server).fetch(Owner.parse(request.user()), request.files()));
    }

private static HomeWords.MaybeMove latest(NodeServer server, Peer peer, HomeWords.OfUser request) throws IOException, InterruptedException {
        return HomeWords.MaybeMove.of(homes(server).latest(Owner.parse(request.user())));
    }

private static HomeWords.Opened open(NodeServer server, Peer peer, HomeWords.Open request) throws IOException, InterruptedException {
        return HomeWords.Opened.of(homes(server).open(Owner.parse(request.user()), new NodeName(request.to())));
    }

private static HomeWords.Piece piece(NodeServer server, Peer peer, HomeWords.AskPiece request) throws InterruptedException {
        return HomeWords.Piece.of(homes(server), request);
    }

private static Nothing cancel(NodeServer server, Peer peer, HomeWords.Cancel request) throws IOException, InterruptedException {
        homes(server).cancel(request.parcel());
        return new Nothing();
    }

private static Nothing arrived(NodeServer server, Peer peer, HomeWords.Line request) throws IOException, InterruptedException {
        homes(server).arrived(Owner.parse(request.user()), request.entry());
        return new Nothing();
    }

    private static HomeDesk homes(NodeServer server) {
        try {
            return server.api(HomeDesk.class);
        } catch (IOException shared) {
            throw new IllegalArgumentException(shared.getMessage(), shared);
        }
    }

    
}
