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
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.junit.jupiter.api.Test;

class KnownNodesTest {
    private static final PlacementRequest REQUEST =
            PlacementRequest.of(KnownNodeFixtures.key("ada"), KnownNodeFixtures.DEMAND);
    private final KnownNode n1 = KnownNodeFixtures.member("n1", 8);
    private final KnownNode n2 = KnownNodeFixtures.member("n2", 8);
    private final KnownNode n3 = KnownNodeFixtures.member("n3", 8);

    @Test
    void unreachable_draining_unsuitable_and_too_small_nodes_are_not_candidates() {
        KnownNode other = KnownNodeFixtures.member("n2", 8);
        assertEligible(n1, other, REQUEST);
        assertEligible(n1, KnownNodeFixtures.withReach(other, KnownNode.Reach.SUSPECT), REQUEST, "is not responding");
        assertEligible(
                n1, KnownNodeFixtures.withReach(other, KnownNode.Reach.UNREACHABLE), REQUEST, "is not responding");
        assertEligible(n1, KnownNodeFixtures.draining(other), REQUEST, "is being drained");
        assertEligible(
                n1, KnownNodeFixtures.withApps(other, Set.of(new AppId("hello"))), REQUEST, "does not have desk");
        PlacementRequest gpu = REQUEST.withLabels(Map.of("gpu", "yes"));
        KnownNode with = KnownNodeFixtures.withLabels(n1, Map.of("gpu", "yes", "disk", "fast"));
        assertEligible(
                with, KnownNodeFixtures.withLabels(other, Map.of("gpu", "no")), gpu, "does not have the label gpu=yes");
        assertEligible(n1, KnownNodeFixtures.member("n2", 0), REQUEST, "is too small for this app");
    }

    @Test
    void a_node_reported_as_full_remains_a_candidate() {
        KnownNode full = new KnownNode(
                KnownNodeFixtures.name("n2"),
                KnownNode.Reach.UP,
                KnownNodeFixtures.LONG_AGO,
                false,
                Set.of(KnownNodeFixtures.APP_ID),
                Map.of(),
                KnownNodeFixtures.load(8, 8),
                Optional.of(Set.of()));
        assertEligible(n1, full, REQUEST);
    }

    @Test
    void a_gateway_only_node_is_queried_only_if_it_has_sessions_or_never_reported() {
        KnownNode gateway = KnownNodeFixtures.gateway("n2");
        assertThat(KnownNodeFixtures.knownNodes(n1, gateway).possibleHolders(REQUEST))
                .containsExactly(n1.name());
        KnownNode gone = KnownNodeFixtures.withReach(gateway, KnownNode.Reach.UNREACHABLE);
        assertThat(KnownNodeFixtures.knownNodes(n1, gone).possibleHolders(REQUEST))
                .containsExactly(n1.name());
        assertThat(KnownNodeFixtures.knownNodes(
                                n1, KnownNodeFixtures.withSession(gateway, KnownNodeFixtures.key("ben")))
                        .possibleHolders(REQUEST))
                .as("it was an agent and leads its last session to its end")
                .contains(gateway.name());
        assertThat(KnownNodeFixtures.knownNodes(n1, KnownNodeFixtures.unreported("n2"))
                        .possibleHolders(REQUEST))
                .contains(gateway.name());
    }

    @Test
    void a_machine_the_user_chose_is_the_only_candidate() {
        assertThat(KnownNodeFixtures.knownNodes(n1, n2, n3).candidates(REQUEST.on(n2.name())))
                .containsExactly(n2.name());
    }

    @Test
    void with_local_homes_the_home_node_is_the_only_candidate() {
        PlacementRequest home = REQUEST.with(new HomeLocation.Local(Optional.of(n2.name())));
        assertThat(KnownNodeFixtures.knownNodes(n1, n2, n3).candidates(home)).containsExactly(n2.name());
        assertThat(KnownNodeFixtures.knownNodes(n1, KnownNodeFixtures.withReach(n2, KnownNode.Reach.UNREACHABLE), n3)
                        .candidates(home))
                .isEmpty();
    }

    @Test
    void a_users_first_home_node_is_the_same_for_all_requests() {
        KnownNodes knownNodes = KnownNodeFixtures.knownNodes(n1, n2, n3);
        PlacementRequest first = REQUEST.with(new HomeLocation.Local(Optional.empty()));
        assertThat(knownNodes.newHome(first)).isPresent().isEqualTo(knownNodes.newHome(REQUEST));
    }

    @Test
    void the_lock_server_is_unchanged_when_nodes_drain_or_lose_the_app() {
        for (int i = 0; i < 200; i++) {
            PlacementRequest placementRequest =
                    PlacementRequest.of(KnownNodeFixtures.key("u" + i), KnownNodeFixtures.DEMAND);
            Optional<NodeName> before =
                    KnownNodeFixtures.knownNodes(n1, n2, n3).lockServer(placementRequest.key(), KnownNodeFixtures.NOW);
            KnownNodes after = KnownNodeFixtures.knownNodes(
                    KnownNodeFixtures.draining(n1), KnownNodeFixtures.withApps(n2, Set.of()), n3);
            assertThat(after.lockServer(placementRequest.key(), KnownNodeFixtures.NOW))
                    .isEqualTo(before);
        }
    }

    @Test
    void a_new_member_becomes_a_lock_server_only_after_five_seconds() {
        KnownNode young = KnownNodeFixtures.since(n3, KnownNodeFixtures.NOW.minus(Duration.ofMillis(4_999)));
        KnownNodes knownNodes = KnownNodeFixtures.knownNodes(n1, n2, young);
        assertThat(lockServers(knownNodes, Duration.ZERO)).containsExactlyInAnyOrder(n1.name(), n2.name());
        assertThat(lockServers(knownNodes, Duration.ofMillis(1))).contains(n3.name());
    }

    @Test
    void there_is_a_lock_server_even_if_all_members_are_new() {
        KnownNodes founded = KnownNodeFixtures.knownNodes(
                KnownNodeFixtures.since(n1, KnownNodeFixtures.NOW), KnownNodeFixtures.since(n2, KnownNodeFixtures.NOW));
        assertThat(founded.lockServer(REQUEST.key(), KnownNodeFixtures.NOW)).isPresent();
    }

    @Test
    void skips_an_unreachable_lock_server() {
        KnownNodes knownNodes =
                KnownNodeFixtures.knownNodes(n1, n2, KnownNodeFixtures.withReach(n3, KnownNode.Reach.SUSPECT));
        assertThat(lockServers(knownNodes, Duration.ZERO)).containsExactlyInAnyOrder(n1.name(), n2.name());
    }

    @Test
    void queries_all_of_up_to_fifty_nodes_and_otherwise_only_the_likely_ones() {
        List<KnownNode> knownNodes = new ArrayList<>();
        for (int i = 0; i < 50; i++) knownNodes.add(KnownNodeFixtures.member("n" + i, 8));
        assertThat(new KnownNodes(knownNodes).possibleHolders(REQUEST)).hasSize(50);
        knownNodes.add(KnownNodeFixtures.withSession(
                KnownNodeFixtures.withReach(KnownNodeFixtures.member("away", 8), KnownNode.Reach.UNREACHABLE),
                REQUEST.key()));
        KnownNodes large = new KnownNodes(knownNodes);
        assertThat(large.possibleHolders(REQUEST))
                .containsExactlyInAnyOrderElementsOf(List.of(
                        large.candidates(REQUEST).get(0),
                        large.candidates(REQUEST).get(1),
                        large.candidates(REQUEST).get(2),
                        KnownNodeFixtures.name("away")));
    }

    @Test
    void all_users_choose_the_same_node_for_new_storage() {
        KnownNodes nodes = KnownNodeFixtures.knownNodes(n1, n2, n3);
        Optional<Owner> storage = Optional.of(Owner.Role.STORAGE.of("desk"));
        HomeLocation unplaced = new HomeLocation.Local(Optional.empty(), storage);
        NodeName first = nodes.newHome(REQUEST.with(unplaced)).orElseThrow();
        for (int i = 0; i < 30; i++)
            assertThat(nodes.newHome(PlacementRequest.of(KnownNodeFixtures.key("u" + i), KnownNodeFixtures.DEMAND)
                            .with(unplaced)))
                    .contains(first);
        assertThat(Eligibility.of(n1, REQUEST.with(new HomeLocation.Local(Optional.of(n2.name()), storage)))
                        .map(Message::text))
                .contains("does not have the home directory of _data.desk");
    }

    @Test
    void lists_the_reasons_if_no_node_is_eligible() {
        assertThat(Eligibility.explainNoEligibleNode(
                                KnownNodeFixtures.knownNodes(
                                        KnownNodeFixtures.draining(n1), KnownNodeFixtures.withApps(n2, Set.of())),
                                REQUEST)
                        .text())
                .isEqualTo("no server can run desk right now: n1 is being drained, n2 does not have desk; "
                        + "check the servers, or try again later");
    }

    private static void assertEligible(KnownNode first, KnownNode second, PlacementRequest placementRequest) {
        assertThat(KnownNodeFixtures.knownNodes(first, second).candidates(placementRequest))
                .containsExactlyInAnyOrder(first.name(), second.name());
    }

    private static void assertEligible(
            KnownNode first, KnownNode not, PlacementRequest placementRequest, String reason) {
        assertThat(KnownNodeFixtures.knownNodes(first, not).candidates(placementRequest))
                .containsExactly(first.name());
        assertThat(Eligibility.of(not, placementRequest).map(Message::text)).contains(reason);
    }

    private static Set<NodeName> lockServers(KnownNodes knownNodes, Duration later) {
        Set<NodeName> found = new java.util.HashSet<>();
        for (int i = 0; i < 200; i++)
            found.add(knownNodes
                    .lockServer(KnownNodeFixtures.key("u" + i), KnownNodeFixtures.NOW.plus(later))
                    .orElseThrow());
        return found;
    }
}
