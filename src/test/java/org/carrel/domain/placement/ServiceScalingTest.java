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
    private static final PlacementRequest REQUEST = PlacementRequest.of(
            new SessionKey(Role.SERVICE.of("desk"), KnownNodeFixtures.APP_ID, SessionKey.DEFAULT_NAME),
            KnownNodeFixtures.DEMAND);
    private final KnownNodes knownNodes =
            KnownNodeFixtures.knownNodes(loaded("n1", 5), loaded("n2", 1), loaded("n3", 3), loaded("n4", 8));

    @Test
    void orders_nodes_with_free_capacity_by_load() {
        ServiceScaling serviceScaling = ServiceScaling.of(knownNodes, REQUEST, Set.of(), 2);
        assertThat(serviceScaling.missing()).isEqualTo(2);
        assertThat(serviceScaling.candidates()).containsExactly(node("n2"), node("n3"), node("n1"));
        assertThat(serviceScaling.surplus()).isEmpty();
    }

    @Test
    void skips_nodes_that_already_run_the_service() {
        ServiceScaling serviceScaling = ServiceScaling.of(knownNodes, REQUEST, Set.of(node("n2")), 2);
        assertThat(serviceScaling.missing()).isEqualTo(1);
        assertThat(serviceScaling.candidates()).containsExactly(node("n3"), node("n1"));
        assertThat(ServiceScaling.of(knownNodes, REQUEST, Set.of(node("n2"), node("n3")), 2)
                        .missing())
                .isZero();
    }

    @Test
    void removes_surplus_replicas_from_the_busiest_nodes_first() {
        Set<NodeName> running = Set.of(node("n1"), node("n2"), node("n4"));
        assertThat(ServiceScaling.of(knownNodes, REQUEST, running, 1).surplus())
                .containsExactly(node("n4"), node("n1"));
        assertThat(ServiceScaling.of(knownNodes, REQUEST, running, 0).surplus())
                .containsExactlyInAnyOrderElementsOf(running);
        assertThat(ServiceScaling.of(knownNodes, REQUEST, Set.of(node("gone")), 0)
                        .surplus())
                .containsExactly(node("gone"));
    }

    @Test
    void excludes_ineligible_nodes_and_reports_the_reasons() {
        KnownNodes hindered = KnownNodeFixtures.knownNodes(
                KnownNodeFixtures.draining(KnownNodeFixtures.member("n1", 8)),
                KnownNodeFixtures.withReach(KnownNodeFixtures.member("n2", 8), KnownNode.Reach.SUSPECT),
                KnownNodeFixtures.withApps(KnownNodeFixtures.member("n3", 8), Set.of()),
                KnownNodeFixtures.withLabels(KnownNodeFixtures.member("n4", 8), Map.of("gpu", "yes")));
        PlacementRequest gpu = REQUEST.withLabels(Map.of("gpu", "yes"));
        assertThat(ServiceScaling.of(hindered, gpu, Set.of(), 4).candidates()).containsExactly(node("n4"));
        assertThat(ServiceScaling.exclusionReasons(hindered, gpu, Set.of()))
                .containsExactly("n1 is being drained", "n2 is not responding", "n3 does not have desk");
        assertThat(ServiceScaling.exclusionReasons(KnownNodeFixtures.knownNodes(loaded("n4", 8)), REQUEST, Set.of()))
                .containsExactly("n4 has no free capacity");
    }

    @Test
    void breaks_ties_deterministically() {
        KnownNode[] same = {
            KnownNodeFixtures.member("n1", 8), KnownNodeFixtures.member("n2", 8), KnownNodeFixtures.member("n3", 8)
        };
        KnownNode[] turned = {same[2], same[0], same[1]};
        assertThat(ServiceScaling.of(KnownNodeFixtures.knownNodes(same), REQUEST, Set.of(), 3))
                .isEqualTo(ServiceScaling.of(KnownNodeFixtures.knownNodes(turned), REQUEST, Set.of(), 3));
    }

    @Test
    void rejects_an_out_of_range_replica_count() {
        for (int wrong : new int[] {-1, 1001})
            assertThatThrownBy(() -> ServiceScaling.of(knownNodes, REQUEST, Set.of(), wrong))
                    .isInstanceOf(IllegalArgumentException.class);
    }

    /// Returns a node with 8 GiB of memory, of which `gib` GiB are reserved.
    private static KnownNode loaded(String name, int gib) {
        KnownNode empty = KnownNodeFixtures.member(name, 8);
        return new KnownNode(
                empty.name(),
                empty.reach(),
                empty.since(),
                false,
                empty.apps(),
                Map.of(),
                KnownNodeFixtures.load(8, gib),
                Optional.of(Set.of()));
    }

    private static NodeName node(String name) {
        return new NodeName(name);
    }
}
