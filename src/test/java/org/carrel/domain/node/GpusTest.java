package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.domain.node.NodeStateFixture.GIB;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GpusTest {
    private static final Resources ONE_GPU = new Resources(100, GIB, 1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final NodeRules RULES = new NodeRules(
            new NodeName("n1"),
            new Capacity(new Resources(8000, 64 * GIB, 2), 10, 10),
            MINUTE,
            MINUTE,
            MINUTE,
            MINUTE,
            5,
            MINUTE,
            List.of("GPU-a", "GPU-b"));

    private final NodeStateFixture node = new NodeStateFixture(64, 10, 10);

    GpusTest() {
        node.state = NodeState.empty(RULES, NodeStateFixture.EPOCH);
        node.demand = ONE_GPU;
    }

    private Session sessionOf(String user) {
        return node.state.sessions().stream()
                .filter(session ->
                        session.owner().value().equals(user) && session.state().isLive())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void each_session_gets_exclusive_gpus_and_releases_them() {
        node.start("ada", "desk");
        node.start("ben", "desk");
        assertThat(sessionOf("ada").spec().gpus()).containsExactly("GPU-a");
        assertThat(sessionOf("ben").spec().gpus()).containsExactly("GPU-b");
        assertThat(node.start("cy", "desk"))
                .isInstanceOfSatisfying(
                        NodeAnswer.Full.class,
                        full -> assertThat(full.shortage()).contains("the session needs 1 GPU (available: 0 of 2)"));
        SessionId ada = sessionOf("ada").id();
        node.on(new NodeEvent.LaunchFailed(ada, new End.Failed(Message.plain("broken"), List.of())));
        node.start("cy", "desk");
        assertThat(sessionOf("cy").spec().gpus()).containsExactly("GPU-a");
    }

    @Test
    void a_session_that_needs_no_gpu_starts_when_all_gpus_are_taken() {
        node.demand = new Resources(100, GIB, 2);
        node.start("ada", "desk");
        node.demand = new Resources(100, GIB);
        assertThat(node.start("ben", "desk")).isInstanceOf(NodeAnswer.Granted.class);
        assertThat(sessionOf("ben").spec().gpus()).isEmpty();
    }

    @Test
    void requesting_more_gpus_than_the_node_has_is_impossible() {
        node.demand = new Resources(100, GIB, 3);
        assertThat(node.start("ada", "desk"))
                .isInstanceOfSatisfying(
                        NodeAnswer.Impossible.class,
                        no -> assertThat(no.reason().text()).contains("3 GPUs", "2 GPUs"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GPU-a", "0"})
    void an_adopted_session_keeps_its_gpu_whether_named_by_uuid_or_index(String own) {
        node.start("ada", "desk");
        Session before = sessionOf("ada");
        Workload workload =
                new Workload(new Handle("fake", 1, Map.of()), new Endpoint.Unix("/s"), OptionalLong.empty());
        Session found = before.withState(new Ready(workload)).withGpus(List.of(own));
        Instant now = node.now;
        node.state = NodeState.adopting(RULES, 2, List.of(new NodeState.Adopted(found, MINUTE)), now)
                .next();
        node.start("ben", "desk");
        assertThat(sessionOf("ben").spec().gpus()).containsExactly("GPU-b");
        assertThat(sessionOf("ada").spec().gpus()).containsExactly(own);
    }
}
