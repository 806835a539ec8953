package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.Test;

class ServiceScalingTest {
    private static final PlacementRequest WISH = PlacementRequest.of(
            new SessionKey(Role.SERVICE.of("desk"), Machines.DESK, SessionKey.DEFAULT_NAME), Machines.DEMAND);
    private final KnownNodes knownNodes =
            Machines.knownNodes(loaded("n1", 5), loaded("n2", 1), loaded("n3", 3), loaded("n4", 8));

    @Test
    void the_least_busy_that_have_room_come_first() {
        ServiceScaling serviceScaling = ServiceScaling.of(knownNodes, WISH, Set.of(), 2);
        assertThat(serviceScaling.missing()).isEqualTo(2);
        assertThat(serviceScaling.candidates()).containsExactly(node("n2"), node("n3"), node("n1"));
        assertThat(serviceScaling.surplus()).isEmpty();
    }

    @Test
    void where_it_runs_already_it_is_not_started_again() {
        ServiceScaling serviceScaling = ServiceScaling.of(knownNodes, WISH, Set.of(node("n2")), 2);
        assertThat(serviceScaling.missing()).isEqualTo(1);
        assertThat(serviceScaling.candidates()).containsExactly(node("n3"), node("n1"));
        assertThat(ServiceScaling.of(knownNodes, WISH, Set.of(node("n2"), node("n3")), 2)
                        .missing())
                .isZero();
    }

    @Test
    void too_many_end_on_the_busiest_and_none_is_left_of_zero() {
        Set<NodeName> running = Set.of(node("n1"), node("n2"), node("n4"));
        assertThat(ServiceScaling.of(knownNodes, WISH, running, 1).surplus()).containsExactly(node("n4"), node("n1"));
        assertThat(ServiceScaling.of(knownNodes, WISH, running, 0).surplus())
                .containsExactlyInAnyOrderElementsOf(running);
        assertThat(ServiceScaling.of(knownNodes, WISH, Set.of(node("gone")), 0).surplus())
                .containsExactly(node("gone"));
    }

    @Test
    void those_that_are_drained_silent_without_the_app_or_its_labels_are_no_candidates_and_it_is_said_why() {
        KnownNodes hindered = Machines.knownNodes(
                Machines.draining(Machines.member("n1", 8)),
                Machines.reach(Machines.member("n2", 8), KnownNode.Reach.SUSPECT),
                Machines.apps(Machines.member("n3", 8), Set.of()),
                Machines.labels(Machines.member("n4", 8), Map.of("gpu", "yes")));
        PlacementRequest gpu = WISH.needing(Map.of("gpu", "yes"));
        assertThat(ServiceScaling.of(hindered, gpu, Set.of(), 4).candidates()).containsExactly(node("n4"));
        assertThat(ServiceScaling.hindrances(hindered, gpu, Set.of()))
                .containsExactly("n1 is being drained", "n2 is not responding", "n3 does not have desk");
        assertThat(ServiceScaling.hindrances(Machines.knownNodes(loaded("n4", 8)), WISH, Set.of()))
                .containsExactly("n4 has no free capacity");
    }

    @Test
    void equals_have_one_order_for_everybody() {
        KnownNode[] same = {Machines.member("n1", 8), Machines.member("n2", 8), Machines.member("n3", 8)};
        KnownNode[] turned = {same[2], same[0], same[1]};
        assertThat(ServiceScaling.of(Machines.knownNodes(same), WISH, Set.of(), 3))
                .isEqualTo(ServiceScaling.of(Machines.knownNodes(turned), WISH, Set.of(), 3));
    }

    @Test
    void the_number_has_bounds() {
        for (int wrong : new int[] {-1, 1001})
            assertThatThrownBy(() -> ServiceScaling.of(knownNodes, WISH, Set.of(), wrong))
                    .isInstanceOf(IllegalArgumentException.class);
    }

    /// of 8 GiB, so many taken
    private static KnownNode loaded(String name, int gib) {
        KnownNode empty = Machines.member(name, 8);
        return new KnownNode(
                empty.name(),
                empty.reach(),
                empty.since(),
                false,
                empty.apps(),
                Map.of(),
                Machines.load(8, gib),
                Optional.of(Set.of()));
    }

    private static NodeName node(String name) {
        return new NodeName(name);
    }
}
