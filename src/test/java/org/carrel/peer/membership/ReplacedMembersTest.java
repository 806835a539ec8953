package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.JoinKnowledge.ReceivedClaim;
import org.carrel.domain.membership.MembershipClaim;
import org.carrel.peer.membership.GossipActor.NodeEntries;
import org.carrel.peer.membership.PekkoCluster.MemberInfo;
import org.junit.jupiter.api.Test;

class ReplacedMembersTest {
    private static final String ADDRESS = "10.0.0.2:7444";
    private static final MemberInfo N1 = member(1, "10.0.0.1:7444", "a", false);
    private static final MemberInfo N2 = member(2, ADDRESS, "a", false);
    private static final MemberInfo N3 = member(3, "10.0.0.3:7444", "a", false);

    private final Map<String, ReceivedClaim> claims = new HashMap<>();
    private final Map<NodeId, NodeEntries> gossip = new HashMap<>();
    private final ReplacedMembers onN1 = new ReplacedMembers(() -> claims);
    private final ReplacedMembers onN3 = new ReplacedMembers(Map::of);

    @Test
    void a_node_that_fails_while_it_rejoins_stays_listed_as_unreachable() {
        restartN2();
        assertThat(stateOfN2(onN1, N1, N3)).contains(State.JOINING);
        probeFromN2("b", 11);
        assertThat(stateOfN2(onN1, N1, N3)).contains(State.UNREACHABLE);
        claims.clear();
        assertThat(stateOfN2(onN1, N1, N3)).contains(State.UNREACHABLE);
    }

    @Test
    void a_node_that_missed_the_restart_lists_the_failed_node_and_can_remove_it_everywhere() {
        failN2WhileItRejoins();
        assertThat(stateOfN2(onN3, N1, N3)).contains(State.UNREACHABLE);
        onN3.forget(ADDRESS);
        assertThat(stateOfN2(onN3, N1, N3)).isEmpty();
        gossip.put(N3.id(), new NodeEntries(onN3.gossipEntries(), 0));
        assertThat(stateOfN2(onN1, N1, N3)).isEmpty();
    }

    @Test
    void a_node_that_returns_and_then_leaves_is_not_restored_by_old_gossip() {
        failN2WhileItRejoins();
        assertThat(stateOfN2(onN1, N1, member(2, "10.0.0.9:7444", "c", false))).contains(State.UP);
        assertThat(stateOfN2(onN1, N1)).isEmpty();
    }

    @Test
    void a_node_with_an_outdated_member_list_does_not_remove_the_failed_node() {
        failN2WhileItRejoins();
        assertThat(onN3.update(List.of(N1, N2, N3), gossip)).isEmpty();
        gossip.put(N3.id(), new NodeEntries(onN3.gossipEntries(), 0));
        assertThat(stateOfN2(onN1, N1, N3)).contains(State.UNREACHABLE);
        assertThat(stateOfN2(onN3, N1, N3)).contains(State.UNREACHABLE);
    }

    @Test
    void another_node_at_the_same_address_replaces_the_failed_node() {
        failN2WhileItRejoins();
        assertThat(stateOfN2(onN1, N1, member(4, ADDRESS, "c", false))).isEmpty();
    }

    @Test
    void a_node_that_left_before_its_restart_is_not_kept() {
        onN1.update(List.of(N1, member(2, ADDRESS, "a", true)), gossip);
        probeFromN2("b", 0);
        assertThat(stateOfN2(onN1, N1)).isEmpty();
    }

    @Test
    void a_node_that_an_older_version_removes_is_not_kept() {
        onN1.update(List.of(N1, N2), gossip);
        probeFromN2("a", 0);
        assertThat(stateOfN2(onN1, N1)).isEmpty();
    }

    @Test
    void a_node_that_is_removed_on_purpose_during_its_restart_is_not_kept() {
        restartN2();
        onN1.forget(ADDRESS);
        assertThat(stateOfN2(onN1, N1, N3)).isEmpty();
    }

    @Test
    void invalid_gossip_is_ignored() {
        gossip.put(N3.id(), new NodeEntries(Map.of("replaced", "short\n? ? ? ?"), 0));
        assertThat(onN1.update(List.of(N1, N3), gossip)).isEmpty();
    }

    private void restartN2() {
        onN1.update(List.of(N1, N2, N3), gossip);
        probeFromN2("b", 0);
    }

    private void failN2WhileItRejoins() {
        restartN2();
        onN1.update(List.of(N1, N3), gossip);
        claims.clear();
        onN1.update(List.of(N1, N3), gossip);
        gossip.put(N1.id(), new NodeEntries(onN1.gossipEntries(), 0));
    }

    private void probeFromN2(String run, int secondsAgo) {
        MembershipClaim claim = new MembershipClaim(
                N2.id(), N2.name(), "test", ADDRESS, run, new Candidate("10.0.0.2", 7443), Optional.empty());
        claims.put(ADDRESS, new ReceivedClaim(claim, Duration.ofSeconds(secondsAgo), Duration.ZERO));
    }

    private Optional<State> stateOfN2(ReplacedMembers observer, MemberInfo... pekkoMembers) {
        List<MemberInfo> members = List.of(pekkoMembers);
        try (PhiFailureDetectors detectors = new PhiFailureDetectors(() -> 0)) {
            Map<NodeName, OtherNode> others = new MemberStates(N1.id(), N1.name(), detectors, InstantSource.system())
                    .update(members, observer.update(members, gossip), Map.of());
            return Optional.ofNullable(others.get(N2.name())).map(OtherNode::state);
        }
    }

    private static MemberInfo member(int number, String address, String run, boolean leaving) {
        NodeId id = new NodeId("000000000000000" + number);
        return new MemberInfo(
                id, new NodeName("n" + number), address, address + "#" + run, number, false, leaving, true);
    }
}
