package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.session.SessionId;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerUnreachableException;

/// Provides clients for the other nodes of the cluster.
public final class RemoteNodes implements Nodes {
    private final PeerCalls calls;
    private final PeerSessionViews neighbours;
    private final Views members;
    private final NodeProtocol protocol;

    /// @param members provides the peer addresses of the other nodes
    public RemoteNodes(PeerCalls calls, PeerSessionViews neighbours, Views members, NodeProtocol protocol) {
        this.protocol = protocol;
        this.calls = calls;
        this.neighbours = neighbours;
        this.members = members;
    }

    /// @throws IOException if the node is not a cluster member or has not announced its address yet
    @Override
    public Node at(NodeName name) throws IOException {
        OtherNode node = members.current().others().get(name);
        if (node == null || node.hint().isEmpty())
            throw new PeerUnreachableException("the address of node " + name + " is unknown");
        return new RemoteNode(protocol, calls, neighbours, addressOf(node.hint().get()));
    }

    static InetSocketAddress addressOf(OtherNode.Hint hint) {
        Candidate at = hint.peerAddress();
        return new InetSocketAddress(at.host(), at.port());
    }

    /// Returns the node that runs the given session.
    Optional<Node> nodeOf(SessionId session) {
        return neighbours.peerOf(session).map(peerAddress -> new RemoteNode(protocol, calls, neighbours, peerAddress));
    }
}
