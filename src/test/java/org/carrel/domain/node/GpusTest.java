package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.domain.node.NodeDesk.GIB;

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

    private final NodeDesk node = new NodeDesk(64, 10, 10);

    GpusTest() {
        node.state = NodeState.empty(RULES, NodeDesk.EPOCH);
        node.demand = ONE_GPU;
    }

    private Session of(String user) {
        return node.state.sessions().stream()
                .filter(session ->
                        session.owner().value().equals(user) && session.state().isLive())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void each_session_has_gpus_of_its_own_and_gives_them_back() {
        node.begin("ada", "desk");
        node.begin("ben", "desk");
        assertThat(of("ada").gpus()).containsExactly("GPU-a");
        assertThat(of("ben").gpus()).containsExactly("GPU-b");
        assertThat(node.begin("cy", "desk"))
                .isInstanceOfSatisfying(
                        NodeAnswer.Full.class,
                        full -> assertThat(full.shortage()).contains("the session needs 1 GPU (available: 0 of 2)"));
        SessionId ada = of("ada").id();
        node.on(new NodeEvent.NotLaunched(ada, new End.Failed("broken", List.of())));
        node.begin("cy", "desk");
        assertThat(of("cy").gpus()).containsExactly("GPU-a");
    }

    @Test
    void who_asks_for_none_gets_none_and_room_where_all_are_taken() {
        node.demand = new Resources(100, GIB, 2);
        node.begin("ada", "desk");
        node.demand = new Resources(100, GIB);
        assertThat(node.begin("ben", "desk")).isInstanceOf(NodeAnswer.Granted.class);
        assertThat(of("ben").gpus()).isEmpty();
    }

    @Test
    void more_than_there_are_is_refused_for_good() {
        node.demand = new Resources(100, GIB, 3);
        assertThat(node.begin("ada", "desk"))
                .isInstanceOfSatisfying(
                        NodeAnswer.Impossible.class, no -> assertThat(no.why()).contains("3 GPUs", "2 GPUs"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GPU-a", "0"})
    void a_session_that_is_found_at_the_start_keeps_its_own_also_by_number(String own) {
        node.begin("ada", "desk");
        Session before = of("ada");
        Workload workload =
                new Workload(new Handle("fake", 1, Map.of()), new Endpoint.Unix("/s"), OptionalLong.empty());
        Session found = before.in(new Ready(workload)).with(List.of(own));
        Instant now = node.now;
        node.state = NodeState.adopting(RULES, 2, List.of(new NodeState.Adopted(found, MINUTE)), now)
                .next();
        node.begin("ben", "desk");
        assertThat(of("ben").gpus()).containsExactly("GPU-b");
        assertThat(of("ada").gpus()).containsExactly(own);
    }
}
