package org.carrel.peer.legacy;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.machine.NodeId;

/// A call in the peer protocol of earlier Carrel versions. The `NodeCall` with the same path defines which node roles
/// may make the call.
public interface LegacyCall<Q, A> {
    String path();

    /// @param me the ID of this node, which handles the call
    record Caller(NodeId node, boolean isGateway, NodeId me) {}

    /// Handles a request from a node that runs an earlier version. It may block, but no longer than that node's
    /// timeout.
    A handle(Caller caller, Q request) throws IOException, InterruptedException;

    /// Creates the state for polling one node that runs an earlier version.
    /// @return empty if this node never makes the call
    Optional<Poll<Q, A>> poll();

    /// Returns whether this node must receive a response to this call before it serves users. If so, the first
    /// request must not be a long poll.
    default boolean isNeededToServe() {
        return false;
    }

    interface Poll<Q, A> {
        Q nextRequest();

        /// Merges the response into the store.
        /// @return whether to send the next request immediately
        boolean receive(A response) throws IOException;

        /// Returns the delay after each response, for calls that are not long polls.
        default Duration pause() {
            return Duration.ZERO;
        }
    }
}
