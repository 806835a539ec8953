package org.carrel.cluster;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.machine.NodeId;

/// Manages the list of revoked nodes. The cluster refuses all connections from these nodes.
public interface NodeRevocationService {
    /// Returns the revoked nodes, most recently revoked first.
    List<RevokedNode> present();

    /// Revokes a node. The call returns when the local node has stored the change. The rest of the cluster is
    /// notified immediately.
    /// @param node the name of the node to revoke, or its ID if it is no longer in the member list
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
