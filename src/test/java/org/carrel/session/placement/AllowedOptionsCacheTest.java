package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.cluster.AllowedOptions;
import org.carrel.domain.app.App;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.OptionSet;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

/// Tests that a slow or failing engine node neither blocks pages nor hides options.
class AllowedOptionsCacheTest {
    private static final App APP =
            PlacementFixture.APP.withLaunching(Launching.ORDINARY.with(new EngineOptions("batch", Map.of())));
    private static final UserId ADA = new UserId("ada");
    private static final OptionSet ALL = new OptionSet(Map.of("queue", List.of("short", "long")));
    private static final OptionSet ALLOWED = ALL.fixing(Selection.parse("queue=long"));

    private final TestClock clock = new TestClock();
    private final AtomicInteger calls = new AtomicInteger();

    private AllowedOptionsCache cache(Duration timeout, AllowedOptions node) {
        NodeLoad load = new NodeLoad(Capacity.ofEngine("batch", 1, 1), Resources.NONE, 0, 0, 0);
        KnownNodes nodes = new KnownNodes(List.of(new KnownNode(
                new NodeName("n1"),
                KnownNode.Reach.UP,
                Instant.EPOCH,
                false,
                Set.of(APP.id()),
                Map.of(),
                load,
                Optional.empty())));
        return new AllowedOptionsCache(
                () -> nodes,
                _ -> {
                    calls.incrementAndGet();
                    return node;
                },
                clock,
                timeout);
    }

    @Test
    void caches_each_users_answer_until_it_expires() {
        AllowedOptionsCache cache = cache(Duration.ofMinutes(1), (user, _, _) -> user.equals(ADA) ? ALLOWED : ALL);
        assertThat(cache.narrow(ADA, APP, ALL)).isEqualTo(ALLOWED);
        assertThat(cache.narrow(new UserId("ben"), APP, ALL)).isEqualTo(ALL);
        cache.narrow(ADA, APP, ALL);
        assertThat(calls).hasValue(2);
        clock.advance(AllowedOptionsCache.TTL);
        cache.narrow(ADA, APP, ALL);
        assertThat(calls).hasValue(3);
    }

    @Test
    void offers_everything_until_a_late_answer_arrives() throws Exception {
        CountDownLatch answer = new CountDownLatch(1);
        AllowedOptionsCache cache = cache(Duration.ofMillis(1), (_, _, _) -> {
            answer.await();
            return ALLOWED;
        });
        assertThat(cache.narrow(ADA, APP, ALL)).isEqualTo(ALL);
        answer.countDown();
        Await.until("the answer", () -> cache.narrow(ADA, APP, ALL).equals(ALLOWED));
        assertThat(calls).hasValue(1);
    }

    @Test
    void asks_again_after_a_failure() {
        AllowedOptionsCache cache = cache(Duration.ofMinutes(1), (_, _, _) -> {
            if (calls.get() == 1) throw new IOException("the node is restarting");
            return ALLOWED;
        });
        assertThat(cache.narrow(ADA, APP, ALL)).isEqualTo(ALL);
        assertThat(cache.narrow(ADA, APP, ALL)).isEqualTo(ALLOWED);
    }
}
