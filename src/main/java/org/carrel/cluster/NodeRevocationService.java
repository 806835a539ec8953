package org.carrel.cluster;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.machine.NodeId;

/// Manages the revoked nodes, whose connections no node of the cluster accepts.
public interface NodeRevocationService {
    /// Returns the revoked nodes, most recently revoked first.
    List<RevokedNode> present();

    /// Revokes a node. The call returns when this node has stored the change, and the other nodes are notified
    /// immediately.
    /// @param node the node's name, or its ID if it is no longer in the member list
    /// @throws IOException if the change cannot be saved
    Answer revoke(String node) throws IOException;

    /// Lifts a node's revocation.
    /// @param node the node's ID, or its name if that is unambiguous
    /// @throws IOException if the change cannot be saved
    Answer readmit(String node) throws IOException;

    /// @param name the name that the node had when it was revoked
    record RevokedNode(NodeId node, String name, Instant since) {}

    sealed interface Answer {
        record Done(RevokedNode revokedNode) implements Answer {}

        /// The node does not exist.
        record Unknown() implements Answer {}

        record Impossible(String reason) implements Answer {}
    }
}
