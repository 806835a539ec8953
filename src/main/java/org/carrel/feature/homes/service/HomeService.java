package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;

/// One node's operations for locating and moving home directories, called locally or over a peer connection. Every
/// method may block.
///
/// The destination node drives a move, with these calls to the source node (ADR 160):
/// 1. `open` closes the home and starts the transfer.
/// 2. `progress` follows an update of the destination's replica, or `piece` reads an archive.
/// 3. `commit` makes the destination the home node. Until then, an interrupted move changes nothing.
/// 4. `arrived` confirms that the destination uses the files.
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

    /// Starts moving the user's home to this node, for a reason other than `MANUAL`. If many moves are running, the
    /// move waits for its turn.
    /// @param timeLimit the move fails at once if it would probably take longer
    Answer<Move> fetch(Owner user, MoveReason reason, Optional<Duration> timeLimit)
            throws IOException, InterruptedException;

    /// Returns the latest move of the user's home directory to this node. The node forgets its moves when it
    /// restarts.
    Optional<Move> latest(Owner user) throws IOException, InterruptedException;

    /// Returns what only this node knows of its moves and replicas. COMPAT(0.17.0): Carrel 0.17.0 lacks this call.
    default Overview overview() throws IOException, InterruptedException {
        return new Overview(List.of(), Optional.empty());
    }

    /// Reads this node's disk, and returns the lineage of each home that has files. COMPAT(0.17.0): Carrel 0.17.0 lacks
    /// this call.
    Map<Owner, Lineage> homesOnDisk() throws IOException, InterruptedException;

    /// @param moves the running and failed moves to this node
    /// @param replicas how many replicas of other nodes' homes this node stores, or empty if it accepts none
    record Overview(List<Move> moves, Optional<Integer> replicas) {
        public static final int MAX_MOVES = 100;
    }

    /// Begins a move on the source node, which then refuses new sessions that would use the home. If the destination
    /// makes no call for a minute, the move is canceled.
    Answer<Opened> open(Order order) throws IOException, InterruptedException;

    /// @param viaReplica whether the destination can receive the home as a replica
    /// @param hasReplica whether the destination has a replica already
    /// @param spareBytes the disk space that the destination can give to the home
    record Order(
            Owner user,
            NodeName to,
            MoveReason reason,
            boolean viaReplica,
            boolean hasReplica,
            long spareBytes,
            Optional<Duration> timeLimit) {
        /// COMPAT(0.17.0): Returns the order of a manual move with an archive, which is the only kind in Carrel 0.17.0.
        public static Order ofArchive(Owner user, NodeName to) {
            return new Order(user, to, MoveReason.MANUAL, false, false, Long.MAX_VALUE, Optional.empty());
        }
    }

    /// @param viaReplica false if the source sends an archive
    /// @param canCommit false if the source runs Carrel 0.17.0, which leaves the new location to the destination.
    ///     COMPAT(0.17.0)
    record Opened(String id, boolean viaReplica, boolean canCommit) {}

    /// Waits up to half a second for the end of a transfer to the destination's replica.
    Progress progress(String id) throws IOException, InterruptedException;

    sealed interface Progress {
        record Running(long bytes, int percent) implements Progress {}

        /// @param lineage the lineage of the complete replica
        record Complete(long bytes, Lineage lineage) implements Progress {}

        /// @param allowsArchive whether an archive may succeed instead
        record Failed(long bytes, String reason, boolean allowsArchive) implements Progress {}
    }

    /// Records on the source node that the destination is the home node. The source never uses its directory again.
    /// @return the new location
    /// @throws IOException if the source has abandoned the move. The response may also have been lost
    HomeLocations.Entry commit(String id) throws IOException, InterruptedException;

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
    /// @param bytes the number of bytes received so far
    /// @param percent the estimated progress of a running move, or 0 if it is unknown
    /// @param reason the reason for a failure, otherwise an empty string
    record Move(
            Owner user,
            Optional<NodeName> from,
            NodeName to,
            State state,
            long bytes,
            int percent,
            String reason,
            Instant since) {
        public Move(
                Owner user,
                Optional<NodeName> from,
                NodeName to,
                State state,
                long bytes,
                String reason,
                Instant since) {
            this(user, from, to, state, bytes, 0, reason, since);
        }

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
