package org.carrel.session.agent.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.Workload;
import org.carrel.session.agent.AgentFixture;
import org.carrel.session.agent.FakeKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryEstimatorTest {
    private static final long MIB = 1L << 20;
    private static final Instant START = Instant.parse("2026-11-22T08:00:00Z");
    private static final Instant SETTLED = START.plus(MemoryEstimator.SETTLING_TIME);

    private final Path file;
    private MemoryEstimator estimator;

    MemoryEstimatorTest(@TempDir Path directory) {
        file = directory.resolve("typical-memory");
        estimator = new MemoryEstimator(file);
    }

    @Test
    void a_session_keeps_the_estimate_until_it_has_been_open_for_a_while() {
        estimator.add(session(1), 50 * MIB, false, SETTLED);
        estimator.add(session(1), 50 * MIB, true, SETTLED.plusSeconds(59));
        assertThat(expectedMib(1)).isEqualTo(144);
        estimator.add(session(1), 50 * MIB, true, SETTLED.plusSeconds(60));
        assertThat(expectedMib(1)).isEqualTo(60);
    }

    @Test
    void a_peak_counts_for_a_minute() {
        estimator.add(session(1), 500 * MIB, true, SETTLED);
        estimator.add(session(1), 100 * MIB, true, SETTLED.plusSeconds(59));
        assertThat(expectedMib(1)).isEqualTo(600);
        estimator.add(session(1), 100 * MIB, true, SETTLED.plusSeconds(60));
        assertThat(expectedMib(1)).isEqualTo(120);
    }

    @Test
    void one_large_session_does_not_set_the_estimate() {
        estimator.add(session(1), 100 * MIB, true, SETTLED);
        estimator.add(session(2), 800 * MIB, true, SETTLED);
        assertThat(expectedMib(3)).isEqualTo(120);
    }

    @Test
    void a_large_app_raises_its_estimate_at_once_and_a_restart_remembers_that() {
        estimator.add(session(1), 500 * MIB, false, START);
        assertThat(expectedMib(2)).isEqualTo(600);
        estimator.retain(Set.of());
        estimator = new MemoryEstimator(file);
        assertThat(expectedMib(2)).isEqualTo(600);
    }

    private long expectedMib(int number) {
        return estimator.expectedBytes(session(number), estimator.estimates()) / MIB;
    }

    private static Session session(int number) {
        byte[] id = new byte[10];
        id[0] = (byte) number;
        Workload workload =
                new Workload(new Handle("fake", 1, Map.of()), new Endpoint.Unix("/s"), OptionalLong.empty());
        return new Session(
                SessionId.of(id),
                AgentFixture.key("user" + number, "lab"),
                FakeKind.ID,
                new Resources(50, 1024 * MIB),
                new NodeName("n1"),
                START,
                new Ready(workload));
    }
}
