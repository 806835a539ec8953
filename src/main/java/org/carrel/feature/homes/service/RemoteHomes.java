package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.cluster.rpc.RemoteNode;
import org.carrel.cluster.rpc.Words;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// Another node's part in users' homes.
public final class RemoteHomes implements HomeDesk {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /// a disk may be slow
    private static final Duration PIECE_PATIENCE = Duration.ofSeconds(30);

    private final RemoteNode node;

    public RemoteHomes(RemoteNode node) {
        this.node = node;
    }

    @Override
    public HomeLocations book() throws IOException, InterruptedException {
        return node.ask(HomeCalls.LOCATIONS, new Words.Nothing(), PATIENCE, HomeWords.Book::book);
    }

    @Override
    public Answer<Move> fetch(Owner user, boolean files) throws IOException, InterruptedException {
        return node.ask(
                HomeCalls.FETCH,
                new HomeWords.Fetch(user.value(), files),
                PIECE_PATIENCE,
                answer -> answer.present()
                        .<Answer<Move>>map(Answer.Done::new)
                        .orElseGet(() -> new Answer.Refused<>(why(answer.refused()))));
    }

    @Override
    public Optional<Move> latest(Owner user) throws IOException, InterruptedException {
        return node.ask(
                HomeCalls.LATEST, new HomeWords.OfUser(user.value()), PATIENCE, HomeWords.MaybeMove::present);
    }

    @Override
    public Answer<String> open(Owner user, NodeName to) throws IOException, InterruptedException {
        HomeWords.Opened opened =
                node.call(HomeCalls.OPEN, new HomeWords.Open(user.value(), to.value()), PATIENCE);
        String parcel = opened.parcel();
        return parcel == null ? new Answer.Refused<>(why(opened.refused())) : new Answer.Done<>(parcel);
    }

    @Override
    public Piece piece(String parcel, long number) throws IOException, InterruptedException {
        HomeWords.Piece piece = node.call(HomeCalls.PIECE, new HomeWords.AskPiece(parcel, number), PIECE_PATIENCE);
        return new Piece(piece.bytes(), Optional.ofNullable(piece.sum()));
    }

    @Override
    public void cancel(String parcel) throws IOException, InterruptedException {
        node.call(HomeCalls.CANCEL, new HomeWords.Cancel(parcel), PATIENCE);
    }

    @Override
    public void arrived(Owner user, HomeLocations.Entry home) throws IOException, InterruptedException {
        node.call(HomeCalls.ARRIVED, HomeWords.Line.of(user, home), PATIENCE);
    }

    private static String why(@Nullable String refused) {
        return refused == null ? "the node refused the request without giving a reason" : refused;
    }
}
