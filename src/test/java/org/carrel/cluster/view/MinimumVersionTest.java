package org.carrel.cluster.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.cluster.view.MinimumVersion.V0_11;
import static org.carrel.cluster.view.MinimumVersion.V0_18;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class MinimumVersionTest {
    private static final OtherNode OLD = TestMembers.withVersion(2, "0.17.0");
    private static final OtherNode UPGRADED = TestMembers.withVersion(2, "0.18.0");

    @Test
    void versions_are_compared_as_numbers() {
        assertThat(List.of("0.1.0-SNAPSHOT", "0.9.0", "0.10.3")).noneMatch(V0_11::isMetBy);
        assertThat(List.of("0.11.0", "0.100.0", "1.0.0")).allMatch(V0_11::isMetBy);
    }

    @Test
    void a_build_without_a_number_counts_as_new() {
        assertThat(V0_18.isMetBy("development")).isTrue();
    }

    @Test
    void a_single_node_is_new_enough() {
        assertThat(V0_18.isMetByAll(View.EMPTY)).isTrue();
    }

    @Test
    void a_node_that_is_down_counts_with_its_last_version() {
        assertThat(V0_18.isMetByAll(view(OLD.withState(OtherNode.State.UNREACHABLE))))
                .isFalse();
        assertThat(V0_18.isMetByAll(view(UPGRADED.withState(OtherNode.State.UNREACHABLE))))
                .isTrue();
    }

    @Test
    void nodes_that_have_not_reported_are_in_doubt() {
        View view = new View(
                1, Map.of(), Map.of(), List.of(), Map.of(OLD.name(), withoutReport()), Set.of(new NodeName("n1")));
        assertThat(V0_18.nodesInDoubt(view)).containsExactly(new NodeName("n1"), OLD.name());
    }

    @Test
    void only_a_gateway_that_has_reported_is_known_to_be_old() {
        assertThat(V0_18.isMissedByAGateway(view(OLD))).isTrue();
        assertThat(V0_18.isMissedByAGateway(view(UPGRADED))).isFalse();
        assertThat(V0_18.isMissedByAGateway(view(withoutReport()))).isFalse();
    }

    @Test
    void a_node_that_has_not_reported_may_be_an_old_gateway() {
        View withAbsentNode = new View(1, Map.of(), Map.of(), List.of(), Map.of(), Set.of(new NodeName("n1")));
        assertThat(List.of(withAbsentNode, view(withoutReport()), view(OLD))).allMatch(V0_18::mayBeMissedByAGateway);
        assertThat(List.of(View.EMPTY, view(UPGRADED))).noneMatch(V0_18::mayBeMissedByAGateway);
    }

    private static OtherNode withoutReport() {
        return new OtherNode(OLD.id(), OLD.name(), OLD.address(), OLD.state(), Optional.empty(), Optional.empty());
    }

    private static View view(OtherNode other) {
        return new View(1, Map.of(), Map.of(), List.of(), Map.of(other.name(), other));
    }
}
