package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;

/// One node's operations for locating and moving home directories, called locally or over a peer connection. Every
/// method may block.
///
/// The destination node drives a move. It calls `open` on the source node, reads the archive piece by piece, and then
/// calls `arrived`. The source stays the home node until the whole archive has arrived, so an interrupted move changes
/// nothing.
public interface HomeService {
    /// The maximum size of a piece.
    int MAX_PIECE_BYTES = 1 << 20;

    /// Returns the locations of the current users' homes, as this node knows them.
    HomeLocations locations() throws IOException, InterruptedException;

    /// Like `locations`, but may leave out those that the caller already has.
    /// @param known the digests of the caller's locations
    default HomeLocations locationsDifferingFrom(BucketDigests known) throws IOException, InterruptedException {
        return HomeRecord.differing(locations(), known);
    }

    /// Returns the location of one user's home, as this node knows it.
    default Optional<HomeLocations.Entry> location(Owner user) throws IOException, InterruptedException {
        return locations().entry(user);
    }

    /// Starts moving the user's home to this node.
    /// @param files false to leave the files where they are and start with an empty home
    /// @return the started move, or the reason for a refusal
    Answer<Move> fetch(Owner user, boolean files) throws IOException, InterruptedException;

    /// Returns the latest move of the user's home directory to this node. The node forgets its moves when it
    /// restarts.
    Optional<Move> latest(Owner user) throws IOException, InterruptedException;

    /// Begins a move on the source node. The node starts packing the home directory and refuses new sessions that
    /// would use it. If no piece is requested for a minute, the move is canceled.
    /// @return the ID of the archive, or the reason for a refusal
    Answer<String> open(Owner user, NodeName to) throws IOException, InterruptedException;

    /// Returns one piece of the home directory's archive. Only the next piece or the most recent piece can be
    /// requested.
    /// @param number the piece's sequence number, starting at 0
    Piece piece(String archiveId, long number) throws IOException, InterruptedException;

    /// Tells the source node that the move has failed. That node then accepts the user's sessions again
    /// immediately.
    void cancel(String archiveId) throws IOException, InterruptedException;

    /// Tells the source node that the move is complete. That node then sets its old directory aside.
    void arrived(Owner user, HomeLocations.Entry home) throws IOException, InterruptedException;

    /// @param bytes at most `MAX_PIECE_BYTES` bytes
    /// @param sum the hex SHA-256 of the whole archive, present in the last piece
    record Piece(byte[] bytes, Optional<String> sum) {}

    /// @param from the previous home node, or empty if there was none
    /// @param bytes the number of archive bytes received so far
    /// @param reason the reason for a failure, otherwise an empty string
    record Move(
            Owner user, Optional<NodeName> from, NodeName to, State state, long bytes, String reason, Instant since) {
        public enum State {
            COPYING,
            DONE,
            FAILED
        }
    }

    sealed interface Answer<T> {
        record Done<T>(T value) implements Answer<T> {}

        /// @param reason the reason for the refusal, including what to do
        record Refused<T>(Message reason) implements Answer<T> {
            public Refused(String reason) {
                this(Message.plain(reason));
            }
        }

        /// Returns the value, or throws the exception that is created from the reason for the refusal.
        default <E extends Exception> T orElseThrow(Function<Message, E> failure) throws E {
            return switch (this) {
                case Done<T>(var value) -> value;
                case Refused<T>(var reason) -> throw failure.apply(reason);
            };
        }
    }
}
