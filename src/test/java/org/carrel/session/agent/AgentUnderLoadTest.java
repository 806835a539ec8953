package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.session.Progress;
import org.carrel.session.StartResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the agent with many concurrent starts, full disks, excessive log output and idle sessions.
class AgentUnderLoadTest {
    private AgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path root) throws IOException {
        bench = new AgentFixture(root);
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    @Test
    void a_hundred_concurrent_starts_stay_within_capacity_and_all_get_a_response() throws Exception {
        bench.capacity = new Capacity(new Resources(64_000, 64L << 30), 12, 2);
        for (int i = 0; i < 5; i++) bench.app("app" + i, "answers");
        try (Agent agent = bench.open();
                var users = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<StartResult>> clicks = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                String user = "user" + i % 8;
                String app = "app" + i % 5;
                clicks.add(() -> bench.start(agent, user, app));
            }
            Map<SessionKey, Set<SessionId>> ids = new HashMap<>();
            for (Future<StartResult> answer : users.invokeAll(clicks)) {
                switch (answer.get()) {
                    case StartResult.Granted(var session) -> recordId(ids, session);
                    case StartResult.Existing(var session) -> recordId(ids, session);
                    case StartResult.Full(var shortage, var retryAfter) -> {
                        assertThat(shortage.text()).startsWith("n1 is full: all 12 session slots are in use");
                        assertThat(retryAfter).isPositive();
                    }
                    case StartResult.Waiting waiting -> throw new AssertionError("an agent lets nobody wait");
                    case StartResult.Limited limited -> throw new AssertionError("an agent limits nobody");
                    case StartResult.Draining() -> throw new AssertionError("nobody drains");
                    case StartResult.Impossible(var why) -> throw new AssertionError(why);
                }
            }
            assertThat(ids).hasSize(12);
            assertThat(ids.values()).allSatisfy(of -> assertThat(of).hasSize(1));
            for (Set<SessionId> one : ids.values()) {
                SessionId id = one.iterator().next();
                try (var stages = agent.watch(id)) {
                    Optional<Progress> first = stages.next(Duration.ofSeconds(1));
                    assertThat(first).isPresent();
                }
                AgentFixture.await(agent, id, "ready");
            }
            assertThat(bench.machine.maxRunning).hasValue(12);
        }
    }

    @Test
    void a_node_with_a_full_disk_rejects_new_sessions_and_keeps_existing_ones() throws Exception {
        bench.app("desk", "answers");
        Session running;
        try (Agent agent = bench.open()) {
            running = bench.startAndAwaitReady(agent, "ada", "desk");
        }
        bench.diskReserve = Long.MAX_VALUE / 2;
        try (Agent agent = bench.open()) {
            assertThat(bench.start(agent, "ben", "desk"))
                    .isInstanceOfSatisfying(
                            StartResult.Impossible.class,
                            no -> assertThat(no.reason().text()).startsWith("the disk of n1 is full: "));
            assertThat(bench.start(agent, "ada", "desk")).isEqualTo(new StartResult.Existing(running));
        }
    }

    @Test
    void a_start_fails_if_its_record_cannot_be_written_and_a_later_start_succeeds() throws Exception {
        bench.app("desk", "answers");
        Path journal = bench.state.resolve("journal");
        try (Agent agent = bench.open()) {
            // Replace the journal directory with a file, so that writes fail even for root.
            Path aside = Files.move(journal, bench.state.resolve("aside"));
            Files.createFile(journal);
            Session session = AgentFixture.await(
                    agent, bench.startGranted(agent, "ada", "desk").id(), "ended");
            assertThat(((Ended) session.state()).end().sentence()).contains("could not write the session record");
            assertThat(bench.machine.launches).hasValue(0);
            Files.delete(journal);
            Files.move(aside, journal);
            bench.startAndAwaitReady(agent, "ada", "desk");
        }
    }

    @Test
    void a_flooded_log_is_rotated_and_its_tail_stays_readable() throws Exception {
        bench.app("desk", "answers");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            String line = "x".repeat(199);
            for (int i = 0; i < 1_000; i++) bench.machine.print(session.id(), line);
            Path rotated = bench.state.resolve("journal/" + session.id() + "/log.1");
            AgentTest.awaitTrue(() -> Files.exists(rotated));
            assertThat(Files.size(rotated)).isLessThanOrEqualTo(bench.logBytes);
            AgentTest.awaitTrue(() -> bench.machine.log(session.id()).toFile().length() < bench.logBytes);
            bench.machine.print(session.id(), "the end");
            assertThat(agent.log(session.id(), 10)).hasSize(10).endsWith(line, "the end");
        }
    }

    @Test
    void an_idle_session_is_stopped_with_the_reason_and_a_working_one_is_not() throws Exception {
        bench.idle = new IdlePolicy(Optional.of(Duration.ofHours(1)), Duration.ofMinutes(5), Optional.empty());
        bench.app("desk", "answers");
        bench.kind.working = true;
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            AgentFixture.await(
                    agent,
                    view -> view.sample(session.id())
                            .filter(sample -> sample.verdict().reason().equals("the session is busy"))
                            .isPresent());
            bench.kind.working = false;
            bench.clockOffset.set(Duration.ofHours(2));
            Session ended = AgentFixture.await(agent, session.id(), "ended");
            assertThat(((Ended) ended.state()).end())
                    .isInstanceOfSatisfying(
                            End.Idle.class,
                            idle -> assertThat(idle.sentence())
                                    .startsWith("stopped because the session has been idle for 2 h"));
        }
    }

    @Test
    void an_ended_session_is_eventually_removed_with_its_files() throws Exception {
        assertEventuallyRemoved();
    }

    @Test
    void removal_is_retried_if_session_files_are_still_in_use() throws Exception {
        bench.machine.forgetFailures.set(1);
        assertEventuallyRemoved();
    }

    private void assertEventuallyRemoved() throws Exception {
        bench.app("desk", "answers");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            agent.stop(session.id(), new End.Stopped("ada"));
            AgentFixture.await(agent, session.id(), "ended");
            Path journal = bench.state.resolve("journal/" + session.id());
            AgentTest.awaitTrue(() -> bench.machine.cleaned.contains(session.id()));
            bench.clockOffset.set(Duration.ofMinutes(11));
            AgentTest.awaitTrue(() -> !Files.exists(journal)
                    && !Files.exists(bench.machine.directory(session.id()))
                    && agent.current().session(session.id()).isEmpty());
        }
    }

    private static void recordId(Map<SessionKey, Set<SessionId>> ids, Session session) {
        ids.computeIfAbsent(session.key(), any -> new HashSet<>()).add(session.id());
    }
}
