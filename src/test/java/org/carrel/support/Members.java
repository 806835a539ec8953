package org.carrel.support;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;

/// Other nodes, as a view tells of them.
public final class Members {
    private Members() {}

    /// @param number   of its id and its name, 1 to 9
    /// @param door     port on loopback
    /// @param metadata what it remembers
    public static OtherNode node(int number, OtherNode.State state, int door, Metadata metadata) {
        return node(number, state, door, metadata, "");
    }

    /// @param digest of the homes that it knows
    private static OtherNode node(int number, OtherNode.State state, int door, Metadata metadata, String homes) {
        NodeName name = new NodeName("n" + number);
        return new OtherNode(
                new NodeId("000000000000000" + number),
                name,
                "127.0.0.1:7444",
                state,
                Optional.empty(),
                Optional.of(new OtherNode.Hint(
                        facts(name, metadata),
                        new Candidate("127.0.0.1", door),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        0,
                        Map.of(),
                        Set.of("agent", "gateway"),
                        homes,
                        FakeAgent.NOW)));
    }

    /// One that is out of everybody's reach.
    /// @param since    when it last said something of itself
    /// @param sessions it had then
    public static OtherNode silent(int number, Instant since, OtherNode.SessionHint... sessions) {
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
                                hint.door(),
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
        return new NodeFacts(
                name,
                "test",
                FakeAgent.NOW,
                new Capacity(Resources.NONE, 0, 1),
                Resources.NONE,
                0,
                0,
                0,
                false,
                0,
                0,
                0,
                0,
                "",
                metadata,
                List.of());
    }
}
