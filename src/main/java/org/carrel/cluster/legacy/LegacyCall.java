package org.carrel.cluster.legacy;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.machine.NodeId;

/// One call between nodes of the earlier versions. Its row in `remote.NodeCalls` says which roles may use it.
public interface LegacyCall<Q, A> {
    String path();

    /// @param me the node that answers
    record Caller(NodeId node, boolean isGateway, NodeId me) {}

    /// Answers a node of an earlier version. May block, but for no longer than that node expects.
    A answer(Caller caller, Q question) throws IOException, InterruptedException;

    /// Starts following one node of an earlier version.
    /// @return empty if this node never makes the call
    Optional<Poll<Q, A>> poll();

    /// Whether this node waits for a first answer before it serves users. The first question must then not wait.
    default boolean isNeededToServe() {
        return false;
    }

    interface Poll<Q, A> {
        Q nextQuestion();

        /// Merges the answer into the store.
        /// @return whether to ask again at once
        boolean receive(A answer) throws IOException;

        /// How long to wait after an answer, for a call that does not wait for changes itself.
        default Duration pause() {
            return Duration.ZERO;
        }
    }
}
