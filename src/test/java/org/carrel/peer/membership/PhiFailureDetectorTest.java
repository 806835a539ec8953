package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PhiFailureDetectorTest {
    private static final String ADDRESS = "pekko://carrel-test@127.0.0.2:7444";

    private final AtomicLong pausedNanos = new AtomicLong();
    private final PhiFailureDetectors registry = new PhiFailureDetectors(pausedNanos::get);
    private final ActorSystem system =
            ActorSystem.create("detector", ConfigFactory.parseString("pekko.stdout-loglevel=OFF, pekko.loglevel=OFF"));

    @AfterEach
    void close() {
        registry.close();
        system.terminate();
    }

    private PhiFailureDetector detector() {
        PhiFailureDetector detector = new PhiFailureDetector(
                ConfigFactory.parseMap(Map.of(
                        "threshold",
                        8.0,
                        "max-sample-size",
                        100,
                        "min-std-deviation",
                        "10 ms",
                        "acceptable-heartbeat-pause",
                        "100 ms",
                        "heartbeat-interval",
                        "20 ms",
                        PhiFailureDetectors.KEY,
                        registry.id())),
                system.eventStream());
        detector.setAddress(ADDRESS);
        for (int i = 0; i < 5; i++) detector.heartbeat();
        return detector;
    }

    @Test
    void suspects_a_node_whose_heartbeats_stop() {
        PhiFailureDetector detector = detector();
        await(() -> !detector.isAvailable());
        assertThat(detector.phi()).isGreaterThan(detector.threshold());
    }

    @Test
    void a_local_pause_does_not_count_against_other_nodes() {
        PhiFailureDetector detector = detector();
        await(() -> detector.phi() > detector.threshold());
        pausedNanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertThat(detector.isAvailable()).isTrue();
    }

    @Test
    void ignores_local_pauses_before_the_last_heartbeat() {
        PhiFailureDetector detector = detector();
        pausedNanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        detector.heartbeat();
        await(() -> !detector.isAvailable());
    }

    @Test
    void the_detector_state_can_be_read_at_any_time() {
        detector();
        await(() -> registry.snapshot("127.0.0.2:7444")
                .filter(row -> row.phi() == PhiFailureDetectors.MAX_REPORTED_PHI)
                .isPresent());
        PhiFailureDetectors.Snapshot row = registry.snapshot("127.0.0.2:7444").orElseThrow();
        assertThat(row.threshold()).isEqualTo(8.0);
        assertThat(row.available()).isFalse();
        assertThat(row.sinceHeartbeat()).isGreaterThan(Duration.ofMillis(100));
        assertThat(registry.snapshot("127.0.0.3:7444")).isEmpty();
        registry.retainOnly(Set.of());
        assertThat(registry.snapshot("127.0.0.2:7444")).isEmpty();
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
