package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.feature.homes.service.HomeClusterFixture.NOTEBOOK;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNode.Reach;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.model.MoveDecision;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the prediction of whether a home can move, on which forecasts and estimates rely.
class MoveAdviserTest {
    private static final NodeName N1 = new NodeName("n1");

    private final TestClock clock = new TestClock();
    private final ViewPublisher views = new ViewPublisher();
    private LocalHomes homes;
    private boolean isEnabled = true;
    private boolean hasSystemAccount;

    @BeforeEach
    void createHome() throws IOException {
        views.publish(new View(1, Map.of(), Map.of(), List.of()));
        homes = new LocalHomes(
                new HomeRegistry(N1, Stores.inMemory(clock), Accounts.BY_NAME), key -> Optional.of(key.owner()));
        homes.recordStart(NOTEBOOK);
        // A prediction asks no other node.
        homes.adviseWith(new MoveAdviser(homes, null, null, views, null, () -> isEnabled, true, _ -> hasSystemAccount));
    }

    @AfterEach
    void close() {
        views.close();
    }

    private boolean mayMove(Reach reach, boolean isDraining) {
        NodeLoad load = new NodeLoad(new Capacity(new Resources(8000, 8L << 30), 8, 1), Resources.NONE, 0, 0, 0);
        KnownNode node = new KnownNode(
                N1, reach, clock.instant(), isDraining, Set.of(NOTEBOOK.app()), Map.of(), load, Optional.of(Set.of()));
        PlacementRequest request =
                PlacementRequest.of(NOTEBOOK, new Resources(500, 1L << 30)).with(homes.of(NOTEBOOK));
        return homes.mayMove(request, new KnownNodes(List.of(node)));
    }

    @Test
    void a_home_may_move_only_while_automatic_moves_are_on() {
        assertThat(mayMove(Reach.UP, false)).isTrue();
        isEnabled = false;
        assertThat(mayMove(Reach.UP, false)).isFalse();
        assertThat(mayMove(Reach.UP, true)).isFalse();
    }

    @Test
    void a_home_cannot_leave_a_node_that_does_not_respond() {
        assertThat(mayMove(Reach.UNREACHABLE, false)).isFalse();
        assertThat(mayMove(Reach.UNREACHABLE, true)).isFalse();
    }

    @Test
    void only_a_drain_undoes_a_manual_move_within_a_week() throws IOException {
        Move move = new Move(ADA, Optional.empty(), N1, Move.State.DONE, 0, "", clock.instant());
        homes.registry().history().record(move, MoveReason.MANUAL, 1, 0, Optional.empty());
        assertThat(mayMove(Reach.UP, false)).isFalse();
        assertThat(mayMove(Reach.UP, true)).isTrue();
        clock.advance(MoveDecision.MANUAL_STAY.plusSeconds(1));
        assertThat(mayMove(Reach.UP, false)).isTrue();
    }

    @Test
    void a_group_folder_keeps_a_home_even_on_a_draining_node() {
        homes.follow((AttachedHomes) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {AttachedHomes.class}, (_, method, _) -> {
                    assertThat(method.getName()).isEqualTo("folderNodesOf");
                    return Set.of(N1);
                }));
        assertThat(mayMove(Reach.UP, false)).isFalse();
        assertThat(mayMove(Reach.UP, true)).isFalse();
    }

    @Test
    void the_home_of_a_system_account_is_expected_to_stay() {
        hasSystemAccount = true;
        assertThat(mayMove(Reach.UP, false)).isFalse();
        assertThat(mayMove(Reach.UP, true)).isFalse();
    }
}
