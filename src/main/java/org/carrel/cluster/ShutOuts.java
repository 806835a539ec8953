package org.carrel.cluster;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.machine.NodeId;

/// Machines that no node of the cluster lets in any more.
public interface ShutOuts {
    /// those that are out, the latest first
    List<One> present();

    /// Returns when this node holds it; the others hear of it at once.
    /// @param node its name, or its id where it is on the list no more
    /// @throws IOException when it can't be written down
    Answer shutOut(String node) throws IOException;

    /// @param node its id, or its name where that says which
    /// @throws IOException when it can't be written down
    Answer letIn(String node) throws IOException;

    /// @param name it had when it was shut out
    record One(NodeId node, String name, Instant since) {}

    sealed interface Answer {
        record Done(One one) implements Answer {}

        /// no such node
        record Unknown() implements Answer {}

        /// @param why a sentence
        record Impossible(String why) implements Answer {}
    }
}
