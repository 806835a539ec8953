package org.carrel.support;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;

/// Creates the entries for other nodes in a cluster view.
public final class TestMembers {
    private TestMembers() {}

    /// @param number the digit from 1 to 9 in the node's ID and name
    /// @param peerPort the peer port on the loopback address
    public static OtherNode node(int number, OtherNode.State state, int peerPort, Metadata metadata) {
        return node(number, state, peerPort, metadata, "");
    }

    /// @param homes the digest of the home locations that the node knows
    private static OtherNode node(int number, OtherNode.State state, int peerPort, Metadata metadata, String homes) {
        return node(number, state, peerPort, facts(new NodeName("n" + number), metadata), homes);
    }

    public static OtherNode withVersion(int number, String version) {
        NodeFacts facts =
                facts(new NodeName("n" + number), Metadata.NONE, new Capacity(Resources.NONE, 0, 1), version, false);
        return node(number, OtherNode.State.UP, 1, facts, "");
    }

    public static OtherNode draining(int number, int peerPort) {
        NodeName name = new NodeName("n" + number);
        NodeFacts facts = facts(name, Metadata.NONE, new Capacity(Resources.NONE, 0, 1), "test", true);
        return node(number, OtherNode.State.DRAINING, peerPort, facts, "");
    }

    public static OtherNode withEngine(int number) {
        return node(
                number,
                OtherNode.State.UP,
                1,
                facts(new NodeName("n" + number), Metadata.NONE, Capacity.ofEngine("batch", 10, 1)),
                "");
    }

    private static OtherNode node(int number, OtherNode.State state, int peerPort, NodeFacts facts, String homes) {
        NodeName name = facts.name();
        return new OtherNode(
                new NodeId("000000000000000" + number),
                name,
                "127.0.0.1:7444",
                state,
                Optional.empty(),
                Optional.of(new OtherNode.Hint(
                        facts,
                        new Candidate("127.0.0.1", peerPort),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        0,
                        Map.of(),
                        Set.of("agent", "gateway"),
                        homes,
                        FakeAgent.NOW)));
    }

    /// Returns a node that no other node can reach.
    /// @param since the time of the node's last report
    /// @param sessions the sessions in that report
    public static OtherNode unreachable(int number, Instant since, OtherNode.SessionHint... sessions) {
        OtherNode before = node(number, OtherNode.State.UNREACHABLE, 1, Metadata.NONE);
        return new OtherNode(
                before.id(),
                before.name(),
                before.address(),
                before.state(),
                before.phi(),
                before.hint()
                        .map(hint -> new OtherNode.Hint(
                                hint.facts(),
                                hint.peerAddress(),
                                hint.labels(),
                                hint.apps(),
                                List.of(sessions),
                                0,
                                hint.watches(),
                                hint.roles(),
                                hint.homes(),
                                since)));
    }

    public static NodeFacts facts(NodeName name, Metadata metadata) {
        return facts(name, metadata, new Capacity(Resources.NONE, 0, 1));
    }

    private static NodeFacts facts(NodeName name, Metadata metadata, Capacity capacity) {
        return facts(name, metadata, capacity, "test", false);
    }

    private static NodeFacts facts(
            NodeName name, Metadata metadata, Capacity capacity, String version, boolean draining) {
        return new NodeFacts(
                name,
                version,
                FakeAgent.NOW,
                capacity,
                Resources.NONE,
                Optional.empty(),
                SessionCounts.NONE,
                draining,
                MachineReading.NONE,
                "",
                metadata,
                List.of());
    }
}
