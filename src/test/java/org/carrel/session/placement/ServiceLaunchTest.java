package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.http.BufferedFeed;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.ServiceStatus.State;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.node.ServiceMetadata;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.carrel.session.ServiceLauncher.Step;
import org.carrel.session.ServiceLauncher.StepType;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;

/// Tests scaling a service on three in-memory nodes, of which n1 has the lowest load and n3 the highest.
class ServiceLaunchTest {
    private static final AppId SITE = new AppId("site");
    private static final PlacementRequest REQUEST =
            PlacementRequest.of(new SessionKey(Role.SERVICE.of("site"), SITE, SessionKey.DEFAULT_NAME), Resources.NONE);

    private final Cluster nodes = new Cluster();

    @Test
    void starts_at_most_one_replica_per_node_in_order_of_increasing_load() throws Exception {
        List<Step> first = launch(2);
        assertThat(first.getLast()).isEqualTo(new Step(StepType.DONE, Optional.empty(), "replicas of site: 2"));
        assertThat(nodes.running()).containsExactlyInAnyOrder("n1", "n2");
        assertThat(launch(2)).extracting(Step::what).containsExactly(StepType.DONE);
        launch(3);
        assertThat(nodes.running()).containsExactlyInAnyOrder("n1", "n2", "n3");
        assertThat(launch(1))
                .filteredOn(step -> step.what() == StepType.STOPPED)
                .hasSize(2);
        assertThat(nodes.running()).containsExactly("n1");
        launch(0);
        assertThat(nodes.running()).isEmpty();
    }

    @Test
    void reports_a_failed_start_and_tries_the_next_node() throws Exception {
        nodes.failing.put(node("n1"), "the install command exited with status 7");
        List<Step> steps = launch(2);
        assertThat(steps)
                .contains(
                        new Step(StepType.FAILED, Optional.of(node("n1")), "the install command exited with status 7"));
        assertThat(steps.getLast().what()).isEqualTo(StepType.DONE);
        assertThat(nodes.running()).containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void forwards_the_installation_output_line_by_line() throws Exception {
        nodes.output.put(node("n1"), List.of("Reading package lists", "Done"));
        assertThat(launch(1))
                .filteredOn(step -> step.what() == StepType.OUTPUT)
                .extracting(Step::text)
                .containsExactly("Reading package lists", "Done");
    }

    @Test
    void an_unreachable_node_is_reported_and_not_counted() throws Exception {
        launch(1);
        nodes.unreachable.add(node("n1"));
        List<Step> steps = launch(1);
        assertThat(steps).filteredOn(step -> step.what() == StepType.SILENT).hasSize(1);
        assertThat(nodes.running()).containsExactlyInAnyOrder("n1", "n2");
        assertThat(steps.getLast().what()).isEqualTo(StepType.DONE);
        assertThat(launch(0).getLast())
                .isEqualTo(new Step(
                        StepType.SHORT,
                        Optional.empty(),
                        "replicas of site: 0 of 0; unreachable nodes were not counted: n1"));
    }

    @Test
    void reports_the_reason_if_there_are_too_few_nodes_for_the_replicas() throws Exception {
        nodes.draining = Set.of(node("n3"));
        List<Step> steps = launch(9);
        assertThat(steps.getLast().what()).isEqualTo(StepType.SHORT);
        assertThat(steps.getLast().text()).isEqualTo("replicas of site: 2 of 9; n3 is being drained");
    }

    private List<Step> launch(int replicas) throws InterruptedException {
        BufferedFeed<Step> steps = new BufferedFeed<>(() -> {});
        new ServiceLaunch(REQUEST, replicas, nodes.knownNodes(), nodes, steps).run();
        List<Step> all = new ArrayList<>();
        while (!steps.ended()) steps.next(Duration.ofSeconds(1)).ifPresent(all::add);
        return all;
    }

    private static NodeName node(String name) {
        return new NodeName(name);
    }

    private static final class Cluster implements Nodes {
        private final Map<NodeName, Metadata> metadata = new ConcurrentHashMap<>();
        final Map<NodeName, String> failing = new ConcurrentHashMap<>();
        final Map<NodeName, List<String>> output = new ConcurrentHashMap<>();
        final Set<NodeName> unreachable = ConcurrentHashMap.newKeySet();
        Set<NodeName> draining = Set.of();

        Cluster() {
            for (int i = 1; i <= 3; i++) metadata.put(node("n" + i), Metadata.NONE);
        }

        List<String> running() {
            return metadata.entrySet().stream()
                    .filter(entry ->
                            ServiceMetadata.enabledApps(entry.getValue()).contains(SITE))
                    .map(entry -> entry.getKey().value())
                    .toList();
        }

        KnownNodes knownNodes() {
            return new KnownNodes(metadata.keySet().stream().map(this::member).toList());
        }

        private KnownNode member(NodeName name) {
            int busy = name.value().charAt(1) - '0';
            NodeLoad load = new NodeLoad(new Capacity(new Resources(1000, 1 << 30), 40, 2), Resources.NONE, busy, 0, 0);
            return new KnownNode(
                    name,
                    KnownNode.Reach.UP,
                    Instant.EPOCH,
                    draining.contains(name),
                    Set.of(SITE),
                    Map.of(),
                    load,
                    Optional.of(Set.of()));
        }

        @Override
        public Node at(NodeName node) {
            return new FakeNode() {
                @Override
                public Metadata change(Metadata.Change change) throws IOException {
                    if (unreachable.contains(node)) throw new IOException("silent");
                    return metadata.merge(node, Metadata.NONE, (now, nothing) -> now.with(change));
                }

                @Override
                public ServiceStatus service(AppId app, long from) {
                    boolean wanted = running().contains(node.value());
                    List<String> lines = output.getOrDefault(node, List.of());
                    State state = !wanted ? State.OFF : failing.containsKey(node) ? State.FAILED : State.READY;
                    return new ServiceStatus(
                            state,
                            failing.getOrDefault(node, ""),
                            Optional.empty(),
                            lines.subList((int) from, lines.size()),
                            lines.size());
                }
            };
        }
    }
}
