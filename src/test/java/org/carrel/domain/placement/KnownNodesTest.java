package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.junit.jupiter.api.Test;

class KnownNodesTest {
    private static final PlacementRequest WISH = PlacementRequest.of(Machines.key("ada"), Machines.DEMAND);
    private final KnownNode n1 = Machines.member("n1", 8);
    private final KnownNode n2 = Machines.member("n2", 8);
    private final KnownNode n3 = Machines.member("n3", 8);

    @Test
    void nodes_that_are_away_drained_without_the_app_or_its_labels_or_too_small_are_no_candidates() {
        KnownNode other = Machines.member("n2", 8);
        assertEligible(n1, other, WISH);
        assertEligible(n1, Machines.reach(other, KnownNode.Reach.SUSPECT), WISH, "is not responding");
        assertEligible(n1, Machines.reach(other, KnownNode.Reach.UNREACHABLE), WISH, "is not responding");
        assertEligible(n1, Machines.draining(other), WISH, "is being drained");
        assertEligible(n1, Machines.apps(other, Set.of(new AppId("hello"))), WISH, "does not have desk");
        PlacementRequest gpu = WISH.needing(Map.of("gpu", "yes"));
        KnownNode with = Machines.labels(n1, Map.of("gpu", "yes", "disk", "fast"));
        assertEligible(with, Machines.labels(other, Map.of("gpu", "no")), gpu, "does not have the label gpu=yes");
        assertEligible(n1, Machines.member("n2", 0), WISH, "is too small for this app");
    }

    @Test
    void a_full_node_stays_a_candidate_because_only_it_knows_whether_it_is() {
        KnownNode full = new KnownNode(
                Machines.name("n2"),
                KnownNode.Reach.UP,
                Machines.LONG_AGO,
                false,
                Set.of(Machines.DESK),
                Map.of(),
                Machines.load(8, 8),
                Optional.of(Set.of()));
        assertEligible(n1, full, WISH);
    }

    @Test
    void a_mere_gateway_is_not_asked_for_sessions_unless_it_has_some_or_was_never_heard() {
        KnownNode gateway = Machines.gateway("n2");
        assertThat(Machines.knownNodes(n1, gateway).possibleHolders(WISH)).containsExactly(n1.name());
        KnownNode gone = Machines.reach(gateway, KnownNode.Reach.UNREACHABLE);
        assertThat(Machines.knownNodes(n1, gone).possibleHolders(WISH)).containsExactly(n1.name());
        assertThat(Machines.knownNodes(n1, Machines.holding(gateway, Machines.key("ben")))
                        .possibleHolders(WISH))
                .as("it was an agent and leads its last session to its end")
                .contains(gateway.name());
        assertThat(Machines.knownNodes(n1, Machines.unheard("n2")).possibleHolders(WISH))
                .contains(gateway.name());
    }

    @Test
    void a_machine_the_user_chose_is_the_only_candidate() {
        assertThat(Machines.knownNodes(n1, n2, n3).candidates(WISH.on(n2.name())))
                .containsExactly(n2.name());
    }

    @Test
    void with_local_homes_the_home_is_the_only_candidate_and_no_other_stands_in() {
        PlacementRequest home = WISH.with(new HomeLocation.Local(Optional.of(n2.name())));
        assertThat(Machines.knownNodes(n1, n2, n3).candidates(home)).containsExactly(n2.name());
        assertThat(Machines.knownNodes(n1, Machines.reach(n2, KnownNode.Reach.UNREACHABLE), n3)
                        .candidates(home))
                .isEmpty();
    }

    @Test
    void the_first_home_of_a_user_is_the_same_for_all_apps_and_asks() {
        KnownNodes knownNodes = Machines.knownNodes(n1, n2, n3);
        PlacementRequest first = WISH.with(new HomeLocation.Local(Optional.empty()));
        assertThat(knownNodes.newHome(first)).isPresent().isEqualTo(knownNodes.newHome(WISH));
    }

    @Test
    void the_registrar_stays_when_nodes_drain_fill_or_lose_the_app() {
        for (int i = 0; i < 200; i++) {
            PlacementRequest placementRequest = PlacementRequest.of(Machines.key("u" + i), Machines.DEMAND);
            Optional<NodeName> before =
                    Machines.knownNodes(n1, n2, n3).lockServer(placementRequest.key(), Machines.NOW);
            KnownNodes after = Machines.knownNodes(Machines.draining(n1), Machines.apps(n2, Set.of()), n3);
            assertThat(after.lockServer(placementRequest.key(), Machines.NOW)).isEqualTo(before);
        }
    }

    @Test
    void a_new_member_is_registrar_only_after_five_seconds() {
        KnownNode young = Machines.since(n3, Machines.NOW.minus(Duration.ofMillis(4_999)));
        KnownNodes knownNodes = Machines.knownNodes(n1, n2, young);
        assertThat(lockServers(knownNodes, Duration.ZERO)).containsExactlyInAnyOrder(n1.name(), n2.name());
        assertThat(lockServers(knownNodes, Duration.ofMillis(1))).contains(n3.name());
    }

    @Test
    void when_all_members_are_new_one_of_them_is_registrar_all_the_same() {
        KnownNodes founded = Machines.knownNodes(Machines.since(n1, Machines.NOW), Machines.since(n2, Machines.NOW));
        assertThat(founded.lockServer(WISH.key(), Machines.NOW)).isPresent();
    }

    @Test
    void a_registrar_out_of_reach_is_passed_over() {
        KnownNodes knownNodes = Machines.knownNodes(n1, n2, Machines.reach(n3, KnownNode.Reach.SUSPECT));
        assertThat(lockServers(knownNodes, Duration.ZERO)).containsExactlyInAnyOrder(n1.name(), n2.name());
    }

    @Test
    void up_to_fifty_nodes_are_all_asked_whether_they_hold_the_key_and_of_more_the_likely_ones() {
        List<KnownNode> knownNodes = new ArrayList<>();
        for (int i = 0; i < 50; i++) knownNodes.add(Machines.member("n" + i, 8));
        assertThat(new KnownNodes(knownNodes).possibleHolders(WISH)).hasSize(50);
        knownNodes.add(
                Machines.holding(Machines.reach(Machines.member("away", 8), KnownNode.Reach.UNREACHABLE), WISH.key()));
        KnownNodes large = new KnownNodes(knownNodes);
        assertThat(large.possibleHolders(WISH))
                .containsExactlyInAnyOrderElementsOf(List.of(
                        large.candidates(WISH).get(0),
                        large.candidates(WISH).get(1),
                        large.candidates(WISH).get(2),
                        Machines.name("away")));
    }

    @Test
    void all_users_choose_the_same_node_for_new_storage() {
        KnownNodes nodes = Machines.knownNodes(n1, n2, n3);
        Optional<Owner> storage = Optional.of(Owner.Role.STORAGE.of("desk"));
        HomeLocation unplaced = new HomeLocation.Local(Optional.empty(), storage);
        NodeName first = nodes.newHome(WISH.with(unplaced)).orElseThrow();
        for (int i = 0; i < 30; i++)
            assertThat(nodes.newHome(PlacementRequest.of(Machines.key("u" + i), Machines.DEMAND)
                            .with(unplaced)))
                    .contains(first);
        assertThat(Eligibility.of(n1, WISH.with(new HomeLocation.Local(Optional.of(n2.name()), storage))))
                .contains("does not have the home directory of _data.desk");
    }

    @Test
    void when_nobody_is_eligible_the_reasons_are_named() {
        assertThat(Eligibility.whyNone(Machines.knownNodes(Machines.draining(n1), Machines.apps(n2, Set.of())), WISH))
                .isEqualTo("no server can run desk right now: n1 is being drained, n2 does not have desk; "
                        + "check the servers, or try again later");
    }

    private static void assertEligible(KnownNode first, KnownNode second, PlacementRequest placementRequest) {
        assertThat(Machines.knownNodes(first, second).candidates(placementRequest))
                .containsExactlyInAnyOrder(first.name(), second.name());
    }

    private static void assertEligible(KnownNode first, KnownNode not, PlacementRequest placementRequest, String why) {
        assertThat(Machines.knownNodes(first, not).candidates(placementRequest)).containsExactly(first.name());
        assertThat(Eligibility.of(not, placementRequest)).contains(why);
    }

    private static Set<NodeName> lockServers(KnownNodes knownNodes, Duration later) {
        Set<NodeName> found = new java.util.HashSet<>();
        for (int i = 0; i < 200; i++)
            found.add(knownNodes
                    .lockServer(Machines.key("u" + i), Machines.NOW.plus(later))
                    .orElseThrow());
        return found;
    }
}
