package org.carrel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.support.Await;
import org.carrel.support.FakeNode;
import org.carrel.support.TestClock;
import org.carrel.support.TestJoins;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class JoinWaitTest {
    private static final OtherNode N2 = TestMembers.node(2, State.UP, 2, Metadata.NONE);
    private static final OtherNode UNREPORTED =
            new OtherNode(N2.id(), N2.name(), N2.address(), State.UP, Optional.empty(), Optional.empty());

    private final TestClock clock = new TestClock();
    private final TestJoins joins = new TestJoins();
    private final Map<NodeName, OtherNode> others = new ConcurrentHashMap<>();
    private final JoinWait joinWait = joins.joinWait(this::view, clock);
    private final Nodes nodes = new WaitingNodes(this::direct, this::view, joinWait);

    @Test
    void a_read_on_a_node_that_has_just_started_includes_the_other_nodes() throws Exception {
        joins.isSearching = true;
        joins.afterWait(() -> list(N2));
        assertThat(read().answers()).containsOnlyKeys(N2.name());
    }

    @Test
    void a_read_includes_a_node_that_has_connected_but_is_not_listed_yet() throws Exception {
        joins.connections.put(N2.id(), Duration.ZERO);
        joins.afterWait(() -> list(N2));
        assertThat(read().answers()).containsOnlyKeys(N2.name());
    }

    @Test
    void a_read_includes_a_restarted_node_that_is_still_listed_as_unreachable() throws Exception {
        list(N2.withState(State.UNREACHABLE));
        clock.advance(Duration.ofSeconds(10));
        joins.connections.put(N2.id(), Duration.ofSeconds(1));
        joins.afterWait(() -> list(N2));
        assertThat(read().answers()).containsOnlyKeys(N2.name());
    }

    @Test
    void a_read_does_not_wait_for_a_node_that_froze_soon_after_its_start() throws Exception {
        list(N2.withState(State.UNREACHABLE));
        clock.advance(Duration.ofSeconds(10));
        joins.connections.put(N2.id(), Duration.ofSeconds(11));
        joins.afterWait(() -> list(N2));
        assertThat(read().unreachable()).containsExactly(N2.name());
    }

    @Test
    void a_background_read_does_not_wait() throws Exception {
        joins.isSearching = true;
        joins.afterWait(() -> list(N2));
        var responses = nodes.withoutWaiting().all(view(), Duration.ofSeconds(30), _ -> "data");
        assertThat(responses.answers()).isEmpty();
    }

    @Test
    void a_call_waits_for_the_address_of_a_new_member() throws Exception {
        list(UNREPORTED);
        joins.sinceNewMember = Duration.ZERO;
        joins.afterWait(() -> list(N2));
        assertThat(nodes.at(N2.name())).isInstanceOf(FakeNode.class);
    }

    @Test
    void a_member_that_never_reports_stops_delaying_calls() {
        list(UNREPORTED);
        joins.connections.put(N2.id(), JoinWait.MAX_JOIN_TIME);
        joins.afterWait(() -> list(N2));
        assertThatIOException().isThrownBy(() -> nodes.at(N2.name()));
    }

    @Test
    void a_wait_ends_at_the_timeout() throws Exception {
        AtomicInteger checks = new AtomicInteger();
        joinWait.awaitWhile(() -> {
            clock.advance(JoinWait.TIMEOUT.dividedBy(4));
            return checks.incrementAndGet() < 10;
        });
        assertThat(checks).hasValue(4);
    }

    @Test
    void a_read_with_a_long_timeout_waits_less() throws Exception {
        joins.isSearching = true;
        joins.afterWait(() -> {
            clock.advance(Duration.ofSeconds(10));
            joins.afterWait(() -> list(N2));
        });
        var responses = nodes.all(view(), Duration.ofSeconds(15), _ -> "data");
        assertThat(responses.answers()).isEmpty();
    }

    @Test
    void a_request_beyond_the_limit_of_waiters_does_not_wait() throws Exception {
        Set<Thread> waiting = ConcurrentHashMap.newKeySet();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < JoinWait.MAX_WAITERS; i++) {
                AtomicInteger checks = new AtomicInteger();
                threads.submit(() -> {
                    joinWait.awaitWhile(() -> {
                        if (checks.incrementAndGet() > 1) waiting.add(Thread.currentThread());
                        return true;
                    });
                    return null;
                });
            }
            try {
                Await.until("all requests wait", () -> waiting.size() == JoinWait.MAX_WAITERS);
                assertThat(checksOfShortWait()).isOne();
            } finally {
                threads.shutdownNow();
            }
        }
        assertThat(checksOfShortWait()).isEqualTo(2);
    }

    private int checksOfShortWait() throws InterruptedException {
        AtomicInteger checks = new AtomicInteger();
        joinWait.awaitWhile(() -> checks.incrementAndGet() < 2);
        return checks.get();
    }

    private Nodes.Responses<String> read() throws InterruptedException {
        return nodes.all(view(), Duration.ofSeconds(30), _ -> "data");
    }

    private void list(OtherNode node) {
        others.put(node.name(), node);
    }

    private View view() {
        return new View(0, Map.of(), Map.of(), List.of(), Map.copyOf(others));
    }

    private Node direct(NodeName name) throws IOException {
        if (others.getOrDefault(name, UNREPORTED).hint().isEmpty()) throw new IOException("unknown address");
        return new FakeNode() {};
    }
}
