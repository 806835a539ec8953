package org.carrel.domain.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.JoinKnowledge.ProbeStatus;
import org.carrel.domain.membership.JoinKnowledge.ReceivedClaim;
import org.carrel.domain.membership.JoinPlan.Move;
import org.junit.jupiter.api.Test;

class ClusterFormationTest {
    private static final Duration NOW = Duration.ZERO;
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Map<Candidate, ProbeStatus> candidates = new HashMap<>();
    private final Map<String, ReceivedClaim> claims = new HashMap<>();
    private MembershipClaim self = claim(2, Optional.empty());
    private Duration searchTime = LONG;
    private Duration quiet = LONG;
    private Duration unchangedFor = NOW;
    private boolean echoAwaited;
    private Optional<String> remembered = Optional.empty();

    @Test
    void a_node_that_finds_no_peers_creates_the_cluster() {
        assertThat(move()).isEqualTo(new Move.CreateCluster());
    }

    @Test
    void waits_for_its_own_announcement_before_creating_a_cluster() {
        echoAwaited = true;
        searchTime = Duration.ofSeconds(14);
        assertThat(move()).isInstanceOf(Move.Wait.class);
    }

    @Test
    void stops_waiting_for_its_announcement_if_multicast_does_not_work() {
        echoAwaited = true;
        searchTime = Duration.ofSeconds(15);
        assertThat(move()).isEqualTo(new Move.CreateCluster());
    }

    @Test
    void waits_while_new_candidates_are_being_discovered() {
        quiet = Duration.ofSeconds(2);
        assertThat(move()).isEqualTo(new Move.Wait("more nodes to be discovered"));
    }

    @Test
    void waits_until_all_candidates_have_been_probed() {
        candidates.put(peer(1), ProbeStatus.NEVER);
        assertThat(move()).isEqualTo(new Move.Wait("a response from n1:7443"));
        candidates.put(peer(1), new ProbeStatus(false, 0, Optional.of(NOW), true));
        assertThat(move()).isEqualTo(new Move.Wait("a response from n1:7443"));
    }

    @Test
    void does_not_wait_for_an_unresponsive_candidate() {
        candidates.put(peer(1), unresponsive(false, 1));
        assertThat(move()).isEqualTo(new Move.CreateCluster());
    }

    @Test
    void a_former_member_gets_more_time_to_respond() {
        candidates.put(peer(1), unresponsive(true, 3));
        searchTime = Duration.ofSeconds(7);
        assertThat(move()).isEqualTo(new Move.Wait("a response from n1:7443"));
        searchTime = Duration.ofSeconds(8);
        assertThat(move()).isEqualTo(new Move.CreateCluster());
    }

    @Test
    void only_the_first_of_the_searching_nodes_creates_the_cluster() {
        receive(claim(3, Optional.empty()), NOW);
        assertThat(move()).isEqualTo(new Move.CreateCluster());
        receive(claim(1, Optional.empty()), NOW);
        assertThat(move()).isEqualTo(new Move.Wait("n1:7444 to create the cluster"));
    }

    @Test
    void ignores_stale_claims() {
        receive(claim(1, Optional.empty()), Duration.ofSeconds(6));
        receive(claim(3, Optional.of(island("a", 9, 3))), Duration.ofSeconds(6));
        assertThat(move()).isEqualTo(new Move.CreateCluster());
    }

    @Test
    void joins_a_responding_member_immediately() {
        echoAwaited = true;
        quiet = NOW;
        Island island = island("a", 1, 3);
        receive(claim(3, Optional.of(island)), NOW);
        assertThat(move()).isEqualTo(new Move.Join("n3:7444", island));
    }

    @Test
    void prefers_its_previous_island_and_then_the_larger_island() {
        Island small = island("a", 1, 1);
        Island large = island("b", 2, 3, 4);
        receive(claim(1, Optional.of(small)), NOW);
        receive(claim(3, Optional.of(large)), NOW);
        assertThat(move()).isEqualTo(new Move.Join("n3:7444", large));
        remembered = Optional.of("a");
        assertThat(move()).isEqualTo(new Move.Join("n1:7444", small));
    }

    @Test
    void ignores_a_node_of_another_cluster() {
        MembershipClaim foreign = new MembershipClaim(
                new NodeId("000000000000000f"),
                new NodeName("nf"),
                "other",
                "n0:7444",
                "1",
                peer(9),
                Optional.of(island("a", 9, 9)));
        receive(foreign, NOW);
        assertThat(move()).isEqualTo(new Move.CreateCluster());
    }

    @Test
    void the_smaller_island_merges_into_the_larger() {
        Island large = island("b", 2, 3, 4);
        self = claim(2, Optional.of(island("a", 1, 2)));
        receive(claim(3, Optional.of(large)), NOW);
        assertThat(move()).isEqualTo(new Move.Merge("n3:7444", large));
    }

    @Test
    void a_removed_node_rejoins_the_remaining_members() {
        Island without = island("a", 1, 1);
        unchangedFor = LONG;
        self = claim(2, Optional.of(island("a", 1, 1, 2)));
        receive(claim(1, Optional.of(without)), NOW);
        assertThat(move()).isEqualTo(new Move.Merge("n1:7444", without));
        searchTime = Duration.ofSeconds(9);
        assertThat(move()).as("it may be too new to be known to all").isEqualTo(new Move.Stay());
        searchTime = LONG;
        unchangedFor = Duration.ofSeconds(9);
        receive(claim(1, Optional.of(without)), NOW);
        assertThat(move()).as("they may not have heard of it yet").isEqualTo(new Move.Stay());
    }

    @Test
    void the_majority_does_not_follow_a_node_that_removed_all_other_members() {
        unchangedFor = LONG;
        self = claim(2, Optional.of(island("a", 3, 1, 2, 3)));
        receive(claim(1, Optional.of(island("a", 1, 1))), NOW);
        assertThat(move()).isEqualTo(new Move.Stay());
    }

    @Test
    void a_listed_member_stays_however_few_nodes_it_can_reach() {
        unchangedFor = LONG;
        self = claim(2, Optional.of(island("a", 1, 1, 2, 3)));
        receive(claim(1, Optional.of(island("a", 2, 1, 2, 3))), NOW);
        assertThat(move()).isEqualTo(new Move.Stay());
    }

    @Test
    void a_node_rejoins_if_all_members_that_it_knew_were_replaced() {
        Island current = island("a", 3, 2, 4, 5);
        self = claim(2, Optional.of(island("a", 1, 1, 2, 3)));
        receive(claim(4, Optional.of(current)), NOW);
        assertThat(move()).as("gossip may still arrive").isEqualTo(new Move.Stay());
        unchangedFor = LONG;
        receive(claim(4, Optional.of(current)), NOW);
        assertThat(move()).isEqualTo(new Move.Merge("n4:7444", current));
    }

    @Test
    void the_last_claim_of_a_node_that_left_causes_no_rejoin() {
        unchangedFor = LONG;
        self = claim(2, Optional.of(island("a", 2, 1, 2)));
        receive(claim(3, Optional.of(island("a", 3, 1, 2, 3))), NOW);
        assertThat(move()).isEqualTo(new Move.Stay());
    }

    @Test
    void the_larger_island_stays() {
        self = claim(2, Optional.of(island("a", 2, 1, 2)));
        receive(claim(3, Optional.of(island("b", 1, 3))), NOW);
        assertThat(move()).isEqualTo(new Move.Stay());
    }

    @Test
    void the_oldest_members_address_breaks_a_tie_between_islands() {
        self = claim(2, Optional.of(island("a", 1, 2)));
        receive(claim(3, Optional.of(island("b", 1, 3))), NOW);
        assertThat(move()).isEqualTo(new Move.Stay());
        receive(claim(1, Optional.of(island("c", 1, 1))), NOW);
        assertThat(move()).isInstanceOf(Move.Merge.class);
    }

    @Test
    void does_not_merge_with_another_view_of_the_same_island() {
        self = claim(2, Optional.of(island("a", 2, 2, 3)));
        receive(claim(5, Optional.of(island("a", 3, 3, 4, 5))), NOW);
        assertThat(move()).isEqualTo(new Move.Stay());
    }

    @Test
    void does_not_merge_with_an_island_that_already_lists_this_node() {
        self = claim(2, Optional.of(island("a", 1, 2)));
        Island theirs = new Island("b", 5, "n1:7444#1", Set.of("n1:7444#1", self.self()));
        receive(claim(1, Optional.of(theirs)), NOW);
        assertThat(move()).isEqualTo(new Move.Stay());
    }

    @Test
    void probes_up_to_sixteen_candidates_at_once_and_new_ones_first() {
        for (int i = 10; i < 40; i++) candidates.put(peer(i), ProbeStatus.NEVER);
        candidates.put(peer(1), unresponsive(false, 1));
        for (int i = 2; i < 6; i++) candidates.put(peer(i), new ProbeStatus(false, 0, Optional.of(NOW), true));
        assertThat(ClusterFormation.decide(known()).toProbe())
                .hasSize(ClusterFormation.MAX_CONCURRENT_PROBES - 4)
                .doesNotContain(peer(1));
    }

    @Test
    void probes_an_unresponsive_candidate_with_backoff() {
        candidates.put(peer(1), unresponsive(false, 20));
        assertThat(ClusterFormation.decide(known()).toProbe()).isEmpty();
        candidates.put(peer(1), new ProbeStatus(false, 20, Optional.of(Duration.ofSeconds(60)), false));
        assertThat(ClusterFormation.decide(known()).toProbe()).containsExactly(peer(1));
    }

    private Move move() {
        return ClusterFormation.decide(known()).move();
    }

    private JoinKnowledge known() {
        return new JoinKnowledge(self, searchTime, echoAwaited, quiet, remembered, candidates, claims);
    }

    private void receive(MembershipClaim claim, Duration age) {
        claims.put(claim.address(), new ReceivedClaim(claim, age, unchangedFor));
    }

    private static ProbeStatus unresponsive(boolean known, int failures) {
        return new ProbeStatus(known, failures, Optional.of(Duration.ofMillis(500)), false);
    }

    static Candidate peer(int node) {
        return new Candidate("n" + node, 7443);
    }

    static MembershipClaim claim(int node, Optional<Island> island) {
        return new MembershipClaim(
                new NodeId("%016x".formatted(node)),
                new NodeName("n" + node),
                "lab",
                "n" + node + ":7444",
                "1",
                peer(node),
                island);
    }

    static Island island(String id, int reachable, int... members) {
        Set<String> all = new java.util.HashSet<>();
        for (int member : members) all.add("n" + member + ":7444#1");
        return new Island(id, reachable, "n" + members[0] + ":7444#1", all);
    }
}
