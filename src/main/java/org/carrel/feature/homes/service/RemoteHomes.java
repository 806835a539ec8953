package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.peer.rpc.NodeMessages.Nothing;
import org.carrel.peer.rpc.RemoteNode;
import org.jspecify.annotations.Nullable;

/// A client for the home directory service of another node.
public record RemoteHomes(RemoteNode node) implements HomeService {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// This timeout is long because the other node's disk may be slow.
    private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public HomeLocations locations() throws IOException, InterruptedException {
        return locations(new HomeMessages.LocationsRequest(null));
    }

    @Override
    public HomeLocations locationsDifferingFrom(BucketDigests known) throws IOException, InterruptedException {
        return locations(new HomeMessages.LocationsRequest(known));
    }

    private HomeLocations locations(HomeMessages.LocationsRequest request) throws IOException, InterruptedException {
        return node.callAndDecode(HomeCalls.LOCATIONS, request, TIMEOUT, HomeMessages.Locations::locations);
    }

    @Override
    public Answer<Move> fetch(Owner user, boolean files) throws IOException, InterruptedException {
        return node.callAndDecode(
                HomeCalls.FETCH, new HomeMessages.Fetch(user.value(), files), PIECE_TIMEOUT, RemoteHomes::startedMove);
    }

    @Override
    public Answer<Move> fetch(Owner user, MoveReason reason, Optional<Duration> timeLimit)
            throws IOException, InterruptedException {
        return node.callAndDecode(
                HomeCalls.BRING, HomeMessages.Bring.of(user, reason, timeLimit), TIMEOUT, RemoteHomes::startedMove);
    }

    private static Answer<Move> startedMove(HomeMessages.MaybeMove answer) {
        return answer.present()
                .<Answer<Move>>map(Answer.Done::new)
                .orElseGet(() ->
                        new Answer.Refused<>(Message.read(reasonOrDefault(answer.refused()), answer.refusedMessage())));
    }

    @Override
    public Optional<Move> latest(Owner user) throws IOException, InterruptedException {
        return node.callAndDecode(
                HomeCalls.LATEST, new HomeMessages.OfUser(user.value()), TIMEOUT, HomeMessages.MaybeMove::present);
    }

    @Override
    public Map<Owner, Lineage> homesOnDisk() throws IOException, InterruptedException {
        return node.callAndDecode(HomeCalls.ON_DISK, new Nothing(), PIECE_TIMEOUT, HomeMessages.OnDisk::lineages);
    }

    @Override
    public Overview overview() throws IOException, InterruptedException {
        return node.callAndDecode(HomeCalls.OVERVIEW, new Nothing(), TIMEOUT, HomeMessages.Overview::overview);
    }

    @Override
    public Answer<Opened> open(Order order) throws IOException, InterruptedException {
        HomeMessages.Opened opened = node.call(HomeCalls.OPEN, HomeMessages.Open.of(order), PIECE_TIMEOUT);
        String parcel = opened.parcel();
        return parcel == null
                ? new Answer.Refused<>(reasonOrDefault(opened.refused()))
                : new Answer.Done<>(new Opened(parcel, opened.viaReplica(), opened.canCommit()));
    }

    @Override
    public Progress progress(String id) throws IOException, InterruptedException {
        return node.callAndDecode(
                HomeCalls.PROGRESS, new HomeMessages.Cancel(id), PIECE_TIMEOUT, HomeMessages.Progress::progress);
    }

    @Override
    public HomeLocations.Entry commit(String id) throws IOException, InterruptedException {
        return node.callAndDecode(HomeCalls.COMMIT, new HomeMessages.Cancel(id), PIECE_TIMEOUT, HomeRecord::entry);
    }

    @Override
    public Piece piece(String parcel, long number) throws IOException, InterruptedException {
        HomeMessages.Piece piece =
                node.call(HomeCalls.PIECE, new HomeMessages.PieceRequest(parcel, number), PIECE_TIMEOUT);
        return new Piece(piece.bytes(), Optional.ofNullable(piece.sum()));
    }

    @Override
    public void cancel(String parcel) throws IOException, InterruptedException {
        node.call(HomeCalls.CANCEL, new HomeMessages.Cancel(parcel), TIMEOUT);
    }

    @Override
    public void arrived(Owner user, HomeLocations.Entry home) throws IOException, InterruptedException {
        node.call(HomeCalls.ARRIVED, HomeMessages.Line.of(user, home), TIMEOUT);
    }

    static String reasonOrDefault(@Nullable String refused) {
        return refused == null ? "the node refused the request without giving a reason" : refused;
    }
}
