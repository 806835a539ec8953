package org.carrel.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.cluster.membership.PekkoCluster.Seen;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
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
    void a_node_that_only_others_hear_stays_silent_since_it_fell_silent_here() {
        assertThat(after(0, true).silentSince()).isEmpty();
        Instant since = after(5, false).silentSince().orElseThrow();
        assertThat(after(60, false).silentSince()).contains(since);
        assertThat(after(120, false).silentSince()).contains(since);
    }

    @Test
    void a_node_that_falls_silent_again_is_silent_since_then() {
        Instant first = after(5, false).silentSince().orElseThrow();
        assertThat(after(60, true).silentSince()).isEmpty();
        assertThat(after(120, false).silentSince().orElseThrow()).isAfter(first.plusSeconds(60));
    }

    /// It has just said something again, which came here by whatever way.
    private OtherNode after(int seconds, boolean reachable) {
        now = NOON.plusSeconds(seconds);
        Seen member = new Seen(ID, N2, "10.0.0.2:7444", "it", 1, false, false, reachable);
        return states.fold(List.of(member), Map.of(ID, new GossipActor.Said(words(), System.nanoTime())))
                .get(N2);
    }

    private Map<String, String> words() {
        NodeFacts facts = new NodeFacts(
                N2,
                "0.1.0",
                NOON,
                new Capacity(new Resources(4000, 8L << 30), 40, 2),
                Resources.NONE,
                0,
                0,
                0,
                false,
                0,
                0,
                8L << 30,
                0,
                "",
                new Metadata(Map.of()),
                List.of());
        NodeGossip.More more =
                new NodeGossip.More(new Candidate("10.0.0.2", 7443), Map.of(), Set.of(), Set.of("agent"), "");
        return new NodeGossip().entries(new View(1, Map.of(), Map.of(), List.of(facts)), more, Map.of(), ++beat);
    }
}
