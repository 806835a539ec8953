package org.carrel.feature.homes.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.model.MoveFixtures.ADA;
import static org.carrel.feature.homes.model.MoveFixtures.CHARGE;
import static org.carrel.feature.homes.model.MoveFixtures.EDITOR;
import static org.carrel.feature.homes.model.MoveFixtures.N1;
import static org.carrel.feature.homes.model.MoveFixtures.N2;
import static org.carrel.feature.homes.model.MoveFixtures.N3;
import static org.carrel.feature.homes.model.MoveFixtures.WAIT;
import static org.carrel.feature.homes.model.MoveFixtures.key;
import static org.carrel.feature.homes.model.MoveFixtures.load;
import static org.carrel.feature.homes.model.MoveFixtures.node;
import static org.carrel.feature.homes.model.MoveFixtures.placement;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNode.Reach;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStrategy;
import org.carrel.domain.user.Owner;
import org.junit.jupiter.api.Test;

class MoveRequestTest {
    private static final PlacementRequest AT_HOME = placement(ADA, N1);
    private static final NodeLoad IDLE = load(20, 0);
    private static final KnownNode HOME = node(N1, IDLE, Set.of());
    private static final KnownNode OTHER = node(N2, IDLE, Set.of());

    private static Optional<MoveRequest> request(PlacementRequest placement, KnownNode... nodes) {
        return MoveRequest.of(placement, new KnownNodes(List.of(nodes)), WAIT);
    }

    private static KnownNode member(NodeName name, Reach reach, boolean isDraining, Map<String, String> labels) {
        return new KnownNode(
                name, reach, Instant.EPOCH, isDraining, Set.of(EDITOR), labels, IDLE, Optional.of(Set.of()));
    }

    private static KnownNode lackingPackages(NodeName name) {
        return new KnownNode(
                name,
                Reach.UP,
                Instant.EPOCH,
                false,
                Set.of(EDITOR),
                Map.of(),
                IDLE,
                Optional.of(Set.of()),
                Map.of(EDITOR, AppReadiness.LACKS_PACKAGES));
    }

    @Test
    void a_request_lists_the_charge_on_each_node_that_could_run_the_session() {
        assertThat(request(AT_HOME, HOME, OTHER))
                .contains(new MoveRequest(ADA, key(ADA), Map.of(N1, CHARGE, N2, CHARGE), Optional.empty(), WAIT, true));
    }

    @Test
    void a_start_on_a_chosen_node_moves_nothing() {
        assertThat(request(AT_HOME.on(N2), HOME, OTHER)).isEmpty();
    }

    @Test
    void a_shared_home_and_a_home_that_does_not_exist_yet_do_not_move() {
        assertThat(request(AT_HOME.with(HomeLocation.SHARED), HOME, OTHER)).isEmpty();
        assertThat(request(AT_HOME.with(new HomeLocation.Local(Optional.empty())), HOME, OTHER))
                .isEmpty();
    }

    @Test
    void a_home_never_leaves_a_node_that_does_not_respond() {
        assertThat(request(AT_HOME, OTHER)).isEmpty();
        for (Reach reach : List.of(Reach.SUSPECT, Reach.UNREACHABLE))
            assertThat(request(AT_HOME, member(N1, reach, true, Map.of()), OTHER))
                    .isEmpty();
    }

    @Test
    void draining_and_unreachable_nodes_are_no_destinations() {
        KnownNode draining = member(N2, Reach.UP, true, Map.of());
        KnownNode unreachable = member(N3, Reach.UNREACHABLE, false, Map.of());
        assertThat(request(AT_HOME, HOME, draining, unreachable).orElseThrow().charges())
                .containsOnlyKeys(N1);
    }

    @Test
    void a_node_that_lacks_packages_is_no_destination_but_keeps_its_homes() {
        MoveRequest request = request(AT_HOME, lackingPackages(N1), OTHER, lackingPackages(N3))
                .orElseThrow();
        assertThat(request.charges()).containsOnlyKeys(N1, N2);
        assertThat(request.homeProblem()).isEmpty();
    }

    @Test
    void a_drain_is_a_reason_to_leave() {
        MoveRequest request =
                request(AT_HOME, member(N1, Reach.UP, true, Map.of()), OTHER).orElseThrow();
        assertThat(request.homeProblem()).contains(MoveReason.DRAINING);
        assertThat(request.charges()).containsOnlyKeys(N2);
    }

    @Test
    void labels_decide_where_the_home_can_go() {
        Map<String, String> labels = Map.of("disk", "fast");
        MoveRequest request = request(AT_HOME.withLabels(labels), HOME, OTHER, member(N3, Reach.UP, false, labels))
                .orElseThrow();
        assertThat(request.homeProblem()).contains(MoveReason.UNSUITABLE);
        assertThat(request.charges()).containsOnlyKeys(N3);
    }

    @Test
    void gpus_decide_where_the_home_can_go() {
        PlacementRequest needsGpu =
                PlacementRequest.of(key(ADA), new Resources(100, 1L << 20, 1)).with(AT_HOME.home());
        NodeLoad withGpu = new NodeLoad(new Capacity(new Resources(8000, 8L << 30, 1), 20, 1), Resources.NONE, 0, 0, 0);
        MoveRequest request =
                request(needsGpu, HOME, OTHER, node(N3, withGpu, Set.of())).orElseThrow();
        assertThat(request.homeProblem()).contains(MoveReason.UNSUITABLE);
        assertThat(request.charges()).containsOnlyKeys(N3);
    }

    @Test
    void a_home_waits_for_its_node_to_announce_the_app() {
        KnownNode withoutApp =
                new KnownNode(N1, Reach.UP, Instant.EPOCH, false, Set.of(), Map.of(), IDLE, Optional.of(Set.of()));
        assertThat(request(AT_HOME, withoutApp, OTHER)).isEmpty();
    }

    @Test
    void a_node_that_has_not_reported_yet_is_not_unsuitable() {
        NodeLoad unknown = new NodeLoad(new Capacity(Resources.NONE, 0, 1), Resources.NONE, 0, 0, 0);
        KnownNode unreported =
                new KnownNode(N1, Reach.UP, Instant.EPOCH, false, Set.of(), Map.of(), unknown, Optional.empty());
        assertThat(request(AT_HOME, unreported, OTHER)).isEmpty();
    }

    @Test
    void a_cluster_that_packs_its_sessions_does_not_balance() {
        MoveRequest request =
                request(AT_HOME.with(PlacementStrategy.PACK), HOME, OTHER).orElseThrow();
        assertThat(request.balances()).isFalse();
    }

    @Test
    void the_request_of_an_app_with_storage_is_about_that_storage() {
        Owner storage = Owner.Role.STORAGE.of("survey");
        PlacementRequest placement = AT_HOME.with(new HomeLocation.Local(Optional.of(N1), Optional.of(storage)));
        assertThat(request(placement, HOME, OTHER).map(MoveRequest::owner)).contains(storage);
    }
}
