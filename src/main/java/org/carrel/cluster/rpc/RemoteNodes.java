package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.session.SessionId;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;

/// The other machines of the cluster.
public final class RemoteNodes implements Nodes {
    private final PeerCalls calls;
    private final Neighbours neighbours;
    private final Views members;
private final NodeProtocol protocol;

    /// @param members where the other nodes' doors are found
    public RemoteNodes(PeerCalls calls, Neighbours neighbours, Views members, NodeProtocol protocol) { this.protocol = protocol;
        this.calls = calls;
        this.neighbours = neighbours;
        this.members = members;
    }

    /// @throws IOException when it is no member, or has not said yet where it is
    @Override
    public Node at(NodeName name) throws IOException {
        OtherNode node = members.current().others().get(name);
        if (node == null || node.hint().isEmpty()) throw new IOException("the address of node " + name + " is unknown");
        Candidate at = node.hint().get().door();
        return new RemoteNode(protocol, calls, neighbours, new InetSocketAddress(at.host(), at.port()));
    }

    /// The one that has this session.
    Optional<Node> having(SessionId session) {
        return neighbours.holding(session).map(door -> new RemoteNode(protocol, calls, neighbours, door));
    }
}
