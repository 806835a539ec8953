package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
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

    /// Until a member has announced its address, it is called at the address at which it reports its sessions. After
    /// a restart, this node has those reports before it serves requests, while joining can take half a minute.
    /// @throws IOException if the node is not a cluster member or its address is unknown
    @Override
    public Node at(NodeName name) throws IOException {
        View view = members.current();
        Optional<OtherNode> member = Optional.ofNullable(view.others().get(name));
        boolean isKnown = member.isPresent() || view.absent().contains(name);
        SocketAddress address = member.flatMap(OtherNode::hint)
                .<SocketAddress>map(RemoteNodes::addressOf)
                .or(() -> isKnown ? neighbours.respondingAs(name) : Optional.empty())
                .orElseThrow(() -> new PeerUnreachableException("the address of node " + name + " is unknown"));
        return new RemoteNode(protocol, calls, neighbours, address);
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
