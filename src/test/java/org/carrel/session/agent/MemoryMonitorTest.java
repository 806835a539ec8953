package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.launch.Launcher;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryMonitorTest {
    private AgentFixture fixture;
    private Agent agent;
    private SessionId id;

    @BeforeEach
    void startSession(@TempDir Path root) throws Exception {
        fixture = new AgentFixture(root);
        fixture.app("desk", "answers");
        agent = fixture.open();
        id = fixture.startAndAwaitReady(agent, "ada", "desk").id();
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
        fixture.close();
    }

    @ParameterizedTest
    @CsvSource({"8, 7, SESSION, 0", "8, 8, SESSION, 0", "7, 8, SHARED, 1", "7, 7, MACHINE, 1"})
    void only_a_recently_hit_limit_is_blamed(long ownHits, long sharedHits, MemoryKill.Limit limit, int alerts)
            throws Exception {
        setCounters(0, 7, 7);
        setCounters(1, ownHits, sharedHits);
        assertThat(awaitKill().limit()).isEqualTo(limit);
        assertThat(agent.alerts().activeAlerts()).hasSize(alerts);
        fixture.clockOffset.set(Duration.ofHours(25));
        assertThat(agent.alerts().activeAlerts()).isEmpty();
    }

    @Test
    void a_restart_neither_loses_nor_repeats_a_kill() throws Exception {
        setCounters(1, 1, 0);
        MemoryKill kill = awaitKill();
        agent.close();
        agent = fixture.open();
        awaitReadings();
        assertThat(awaitKill()).isEqualTo(kill);
        assertThat(agent.log(id, 100))
                .filteredOn(line -> line.contains("ran out of memory"))
                .hasSize(1);
    }

    @Test
    void a_kill_that_the_session_survived_does_not_explain_its_end() throws Exception {
        setCounters(1, 1, 0);
        fixture.clockOffset.set(Duration.ofMinutes(1));
        awaitReadings();
        fixture.machine.processes.values().forEach(it -> it.end = Optional.of(new Launcher.WorkloadStatus.Exited(137)));
        assertThat(awaitEnd()).isEqualTo("the process was killed (exit status 137)");
    }

    @Test
    void an_idle_stop_mentions_a_kill_that_the_user_has_missed() throws Exception {
        awaitReadings();
        setCounters(1, 1, 0);
        awaitKill();
        fixture.clockOffset.set(Duration.ofHours(3));
        assertThat(awaitEnd()).contains("has been idle", "ran out of memory: it reached its limit of 1 GiB");
    }

    @Test
    void a_session_without_its_limit_raises_an_alert() throws Exception {
        fixture.machine.memoryCounters = MemoryCounters.NONE;
        awaitReadings();
        assertThat(agent.alerts().activeAlerts())
                .singleElement()
                .asString()
                .contains("without their memory limit: desk");
    }

    private void setCounters(long kills, long ownHits, long sharedHits) throws Exception {
        fixture.machine.memoryCounters = new MemoryCounters(
                kills,
                new MemoryCounters.Level(1L << 30, ownHits),
                List.of(new MemoryCounters.Level(4L << 30, sharedHits)));
        awaitReadings();
    }

    private void awaitReadings() throws Exception {
        int before = fixture.machine.memoryReadings.get();
        Await.until("two complete readings", () -> fixture.machine.memoryReadings.get() > before + 2);
    }

    private MemoryKill awaitKill() throws Exception {
        AgentFixture.await(
                agent, view -> view.session(id).flatMap(Session::memoryKill).isPresent());
        return agent.current().session(id).flatMap(Session::memoryKill).orElseThrow();
    }

    private String awaitEnd() throws Exception {
        return ((SessionState.Ended) AgentFixture.await(agent, id, "ended").state())
                .end()
                .sentence();
    }
}
