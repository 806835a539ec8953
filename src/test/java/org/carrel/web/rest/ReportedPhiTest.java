package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.api.NodeInfo;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.Hint;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.node.Metadata;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

/// Tests the phi of the nodes that the local node `n1` does not monitor.
class ReportedPhiTest {
    private final NodeMapper mapper =
            new NodeMapper(new NodeMapper.LocalProperties(Optional.of(id(1)), Set::of, Map.of(), Set::of));

    @Test
    void the_local_node_has_the_highest_phi_that_the_others_report() {
        View view = view(node(2, State.UP, Map.of(id(1), 0.4)), node(3, State.UP, Map.of(id(1), 2.5)));
        assertThat(info("n1", view).reportedPhi()).isEqualTo(2.5);
    }

    @Test
    void the_report_of_a_node_that_does_not_respond_is_ignored() {
        View view = view(node(2, State.UP, Map.of(id(1), 0.4)), node(3, State.UNREACHABLE, Map.of(id(1), 100.0)));
        assertThat(info("n1", view).reportedPhi()).isEqualTo(0.4);
    }

    @Test
    void the_phi_of_a_node_follows_the_reports_although_the_node_itself_sends_nothing() {
        OtherNode n2 = node(2, State.UP, Map.of());
        assertThat(info("n2", view(n2)).reportedPhi()).isNull();
        assertThat(info("n2", view(n2, node(3, State.UP, Map.of(id(2), 9.0)))).reportedPhi())
                .isEqualTo(9.0);
    }

    @Test
    void a_node_that_is_monitored_locally_has_only_the_local_phi() {
        OtherNode n2 = node(2, State.UP, Map.of());
        OtherNode monitored = new OtherNode(
                n2.id(),
                n2.name(),
                n2.address(),
                n2.state(),
                Optional.of(new OtherNode.Phi(0.1, 8, Duration.ZERO)),
                n2.hint());
        NodeInfo info = info("n2", view(monitored, node(3, State.UP, Map.of(id(2), 9.0))));
        assertThat(info.phi()).isEqualTo(0.1);
        assertThat(info.reportedPhi()).isNull();
    }

    private NodeInfo info(String name, View view) {
        return mapper.all(view).stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static NodeId id(int number) {
        return new NodeId("000000000000000" + number);
    }

    private static OtherNode node(int number, State state, Map<NodeId, Double> watches) {
        OtherNode node = TestMembers.node(number, state, 1, Metadata.NONE);
        Optional<Hint> report = node.hint()
                .map(it -> new Hint(
                        it.facts(),
                        it.peerAddress(),
                        it.labels(),
                        it.apps(),
                        it.sessions(),
                        0,
                        watches,
                        it.roles(),
                        it.homes(),
                        it.receivedAt()));
        return new OtherNode(node.id(), node.name(), node.address(), state, node.phi(), report);
    }

    private static View view(OtherNode... others) {
        return new View(
                1,
                Map.of(),
                Map.of(),
                List.of(TestMembers.facts(FakeAgent.NODE, Metadata.NONE)),
                Stream.of(others).collect(Collectors.toMap(OtherNode::name, it -> it)));
    }
}
