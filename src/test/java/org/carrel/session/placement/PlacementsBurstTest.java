package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.StartResult;
import org.junit.jupiter.api.Test;

/// Tests a burst of 300 users through four gateways on six nodes of different sizes, which exchange their state once
/// per second. The test uses the production classes except for the peer connections.
class PlacementsBurstTest {
    private static final int USERS = 300;
    private static final int GATEWAYS = 4;
    private static final int[] SLOTS = {40, 60, 60, 80, 100, 160};
    private static final int MILLIS_BETWEEN = 10;

    @Test
    void a_burst_fills_the_nodes_evenly_and_starts_each_key_once() throws Exception {
        List<Long> waits = new ArrayList<>();
        AtomicBoolean over = new AtomicBoolean();
        try (PlacementFixture lab = new PlacementFixture(SLOTS);
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            Thread gossip = Thread.ofVirtual().start(() -> {
                while (!over.get()) {
                    lab.gossip();
                    try {
                        TimeUnit.SECONDS.sleep(1);
                    } catch (InterruptedException e) {
                        return;
                    }
                }
            });
            List<Future<Long>> asked = new ArrayList<>();
            for (int i = 0; i < USERS; i++) {
                int user = i;
                asked.add(users.submit(() -> {
                    long started = System.nanoTime();
                    Placements gateway = lab.node(1 + user % GATEWAYS).placements;
                    StartResult answer = gateway.start(PlacementFixture.waitingRequest("u" + user, "r" + user));
                    while (answer instanceof StartResult.Waiting)
                        answer = gateway.start(PlacementFixture.waitingRequest("u" + user, "r" + user));
                    assertThat(answer).isInstanceOfAny(StartResult.Granted.class, StartResult.Existing.class);
                    return System.nanoTime() - started;
                }));
                // Every tenth user sends a second request through another gateway.
                if (user % 10 == 0)
                    users.submit(() -> lab.node(1 + (user + 1) % GATEWAYS)
                            .placements
                            .start(PlacementFixture.immediateRequest("u" + user, "again" + user)));
                TimeUnit.MILLISECONDS.sleep(MILLIS_BETWEEN);
            }
            for (Future<Long> each : asked) waits.add(each.get());
            over.set(true);
            gossip.interrupt();
            List<Session> live = lab.live();
            Set<SessionKey> keys = live.stream().map(Session::key).collect(Collectors.toCollection(HashSet::new));
            assertThat(live).hasSize(USERS);
            assertThat(keys).hasSize(USERS);
            double fullest = 0;
            for (int number = 1; number <= SLOTS.length; number++) {
                double fill = lab.node(number).live().size() / (double) SLOTS[number - 1];
                assertThat(fill).isLessThanOrEqualTo(1);
                fullest = Math.max(fullest, fill);
            }
            double mean = USERS / (double) IntStream.of(SLOTS).sum();
            waits.sort(null);
            System.out.printf(
                    Locale.ROOT,
                    "burst: fullest/mean %.3f, placed median %.1f ms, p99 %.1f ms%n",
                    fullest / mean,
                    waits.get(USERS / 2) / 1e6,
                    waits.get(USERS * 99 / 100) / 1e6);
            assertThat(fullest / mean).isLessThanOrEqualTo(1.15);
        }
    }
}
