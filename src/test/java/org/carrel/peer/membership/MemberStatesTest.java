package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.peer.membership.PekkoCluster.MemberInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MemberStatesTest {
    private static final Instant NOON = Instant.parse("2026-12-23T12:00:00Z");
    private static final NodeId ID = new NodeId("0000000000000002");
    private static final NodeName N2 = new NodeName("n2");

    private final PhiFailureDetectors detectors = new PhiFailureDetectors(() -> 0);
    private Instant now = NOON;
    private final MemberStates states =
            new MemberStates(new NodeId("0000000000000001"), new NodeName("n1"), detectors, () -> now);
    private long beat;

    @AfterEach
    void close() {
        detectors.close();
    }

    @Test
    void gossip_relayed_by_other_nodes_does_not_reset_the_unreachable_time() {
        assertThat(stateAfter(0, true).unreachableSince()).isEmpty();
        Instant since = stateAfter(5, false).unreachableSince().orElseThrow();
        assertThat(stateAfter(60, false).unreachableSince()).contains(since);
        assertThat(stateAfter(120, false).unreachableSince()).contains(since);
    }

    @Test
    void a_node_that_becomes_unreachable_again_gets_a_new_unreachable_time() {
        Instant first = stateAfter(5, false).unreachableSince().orElseThrow();
        assertThat(stateAfter(60, true).unreachableSince()).isEmpty();
        assertThat(stateAfter(120, false).unreachableSince().orElseThrow()).isAfter(first.plusSeconds(60));
    }

    /// Returns the node's state at the given time, just after new gossip from the node has arrived directly or
    /// indirectly.
    private OtherNode stateAfter(int seconds, boolean reachable) {
        now = NOON.plusSeconds(seconds);
        MemberInfo member = new MemberInfo(ID, N2, "10.0.0.2:7444", "it", 1, false, false, reachable);
        return states.update(
                        List.of(member),
                        List.of(),
                        Map.of(ID, new GossipActor.NodeEntries(gossipEntries(), System.nanoTime())))
                .get(N2);
    }

    private Map<String, String> gossipEntries() {
        NodeFacts facts = new NodeFacts(
                N2,
                "0.1.0",
                NOON,
                new Capacity(new Resources(4000, 8L << 30), 40, 2),
                Resources.NONE,
                Optional.empty(),
                SessionCounts.NONE,
                false,
                new MachineReading(0, 0, 8L << 30, 0),
                "",
                new Metadata(Map.of()),
                List.of());
        NodeGossip.NodeDetails more = new NodeGossip.NodeDetails(
                new Candidate("10.0.0.2", 7443), Map.of(), Set.of(), Set.of("agent"), "", Set.of());
        return new NodeGossip().entries(new View(1, Map.of(), Map.of(), List.of(facts)), more, Map.of(), ++beat);
    }
}
