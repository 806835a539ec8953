package org.carrel.session;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;

/// Tracks where home directories are stored. A session that needs a home directory may start only on a node that can
/// reach that directory.
public interface Homes {
    /// Returns where a session with this key must be placed to reach its home.
    HomeLocation of(SessionKey key);

    /// Moves the home to another node if the session is better off there, or reports the progress of that move.
    /// A placement calls this method before its first attempt, and regularly while it waits.
    /// @param expectedWait how long the request would probably wait for room on the home node
    default Advice advise(PlacementRequest request, Duration expectedWait) throws InterruptedException {
        return Advice.STAY;
    }

    /// Predicts whether the request's home would move to another node if its own node could not take the session.
    /// The prediction assumes that nothing uses the home. This method does not block.
    default boolean mayMove(PlacementRequest request, KnownNodes nodes) {
        return false;
    }

    sealed interface Advice {
        Advice STAY = new Stay(Optional.empty());

        /// @param obstacle what prevents a move that the session needs
        record Stay(Optional<Message> obstacle) implements Advice {}

        record Moving(int percent) implements Advice {}
    }

    /// Waits briefly until this node has compared the user's home directory with the replicas on other nodes.
    /// @return false if the comparison has not finished, and the caller must try again
    default boolean awaitChecked(SessionKey key) throws InterruptedException {
        return true;
    }

    /// Returns the reason why the user's home directory prevents the session from starting on this node. For
    /// example, the directory is on another node or is being moved.
    Optional<Message> homeProblem(SessionKey key);

    /// Returns whether this node's session with the key works in a directory that is no longer the home. This
    /// happens if the user switched to the replica while this node was unreachable.
    default boolean usesFormerHome(SessionKey key) {
        return false;
    }

    /// Runs an attempt to start a session, and prevents homes from being moved away in the meantime.
    <T> T withStartLock(SessionKey key, StartAttempt<T> attempt) throws InterruptedException;

    /// Records that this node has started the session. If the user had no home yet, this node becomes the home
    /// node.
    void recordStart(SessionKey key);

    interface StartAttempt<T> {
        T start() throws InterruptedException;
    }

    /// The implementation for a shared file system, on which every node can reach every home.
    Homes SHARED = new Homes() {
        @Override
        public HomeLocation of(SessionKey key) {
            return HomeLocation.SHARED;
        }

        @Override
        public Optional<Message> homeProblem(SessionKey key) {
            return Optional.empty();
        }

        @Override
        public <T> T withStartLock(SessionKey key, StartAttempt<T> attempt) throws InterruptedException {
            return attempt.start();
        }

        @Override
        public void recordStart(SessionKey key) {
            // Shared homes have no location to record.
        }
    };
}
