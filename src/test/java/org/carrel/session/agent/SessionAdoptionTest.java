package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Alert;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.StartResult;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.agent.permissions.RememberedAppFile;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.storage.SessionJournal;
import org.carrel.session.agent.storage.SessionRecordFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how an agent recovers its sessions after a restart or crash.
class SessionAdoptionTest {
    /// Simulates `kill -9` by aborting the agent's current task.
    private static final class Killed extends Error {
        Killed(String step) {
            super(step, null, false, false);
        }
    }

    private AgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path root) throws IOException {
        bench = new AgentFixture(root);
        bench.app("desk", "answers").app("slow", "slow").app("stubborn", "stubborn");
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    @Test
    void a_ready_session_is_unchanged_after_a_restart() throws Exception {
        Session before = startSessionAndCloseAgent("desk");
        try (Agent agent = bench.open()) {
            Session after = agent.current().session(before.id()).orElseThrow();
            assertThat(after).isEqualTo(before);
            assertThat(bench.start(agent, "ada", "desk")).isEqualTo(new StartResult.Existing(before));
            assertThat(agent.admit(
                            new AccessRequest(before.id(), AgentFixture.principal("ada"), AccessRequest.Traffic.HTTP)))
                    .isInstanceOfSatisfying(
                            Verdict.Open.class,
                            open -> assertThat(open.inject()).hasSize(1));
            assertThat(bench.machine.launches).hasValue(1);
        }
    }

    @Test
    void the_app_directory_of_a_session_is_tracked_until_the_session_ends() throws Exception {
        bench.apps.computeIfPresent(
                new AppId("desk"), (_, it) -> new Entry(it.app().withDirectory("/srv/desk"), it.problem()));
        Session session = startSessionAndCloseAgent("desk");
        try (Agent agent = bench.open()) {
            assertThat(agent.appDirectoriesInUse()).containsExactly(Path.of("/srv/desk"));
            agent.stop(session.id(), new End.Stopped("ada"));
            AgentTest.awaitTrue(() -> agent.appDirectoriesInUse().isEmpty());
        }
    }

    @Test
    void probing_of_a_starting_session_resumes_after_a_restart() throws Exception {
        bench.machine.startupDelayMillis = 1_500;
        SessionId id;
        try (Agent agent = bench.open()) {
            id = bench.startGranted(agent, "ada", "slow").id();
            AgentTest.awaitTrue(() -> bench.machine.alive(id) == 1);
        }
        try (Agent agent = bench.open()) {
            AgentFixture.await(agent, id, "ready");
            assertThat(bench.machine.launches).hasValue(1);
        }
    }

    @Test
    void a_stop_in_progress_resumes_after_a_restart() throws Exception {
        Session session = startSessionAndCloseAgent("stubborn");
        try (Agent agent = bench.open()) {
            agent.stop(session.id(), new End.Stopped("ada"));
            Path record = bench.state.resolve("journal/" + session.id() + "/record");
            AgentTest.awaitTrue(() -> recordsEnd(record));
        }
        try (Agent agent = bench.open()) {
            Session ended = AgentFixture.await(agent, session.id(), "ended");
            assertThat(((Ended) ended.state()).end()).isEqualTo(new End.Stopped("ada"));
            assertThat(bench.machine.running).hasValue(0);
        }
    }

    @Test
    void reports_the_exit_status_of_a_session_that_ended_while_the_agent_was_down() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        bench.machine.end(session.id(), new WorkloadStatus.Exited(7));
        try (Agent agent = bench.open()) {
            assertThat(endOf(agent, session.id()))
                    .isInstanceOfSatisfying(
                            End.Exited.class, end -> assertThat(end.status()).isEqualTo(7));
        }
    }

    @Test
    void a_vanished_session_is_reported_as_lost() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        bench.machine.processes.clear();
        try (Agent agent = bench.open()) {
            assertThat(endOf(agent, session.id())).isInstanceOf(End.Lost.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"before intent", "after intent", "after launch", "after handle", "answered"})
    void a_crash_at_any_step_of_a_start_leaves_one_session_or_a_reported_failure(String step) throws Exception {
        SessionId id;
        CountDownLatch reached = new CountDownLatch(1);
        try (Agent agent = bench.open(at -> {
            if (!at.equals(step)) return;
            reached.countDown();
            throw new Killed(step);
        })) {
            id = bench.startGranted(agent, "ada", "desk").id();
            assertThat(reached.await(10, TimeUnit.SECONDS)).isTrue();
        }
        long ran = bench.machine.alive(id);
        try (Agent agent = bench.open()) {
            switch (step) {
                case "before intent" -> assertThat(agent.current().session(id)).isEmpty();
                case "after intent" ->
                    assertThat(endOf(agent, id).sentence())
                            .isEqualTo("Carrel stopped while the session was starting; start the session again");
                default -> {
                    assertThat(ran).isEqualTo(1);
                    AgentFixture.await(agent, id, "ready");
                    assertThat(bench.machine.alive(id)).isEqualTo(1);
                }
            }
            // In every case, the user can get a working session afterwards.
            StartResult again = bench.start(agent, "ada", "desk");
            Session now =
                    again instanceof StartResult.Existing(var old) ? old : ((StartResult.Granted) again).session();
            AgentFixture.await(agent, now.id(), "ready");
            assertThat(bench.machine.running).hasValue(1);
        }
    }

    /// A session ID permanently identifies one run (docs/adr/0017). Restoring an old journal must not revive its
    /// sessions.
    @Test
    void a_restored_journal_neither_revives_a_session_id_nor_exposes_another_session() throws Exception {
        Session adas = startSessionAndCloseAgent("desk");
        Path journal = bench.state.resolve("journal");
        Path backup = bench.state.resolve("backup");
        copy(journal, backup);
        SessionId bens;
        try (Agent agent = bench.open()) {
            agent.stop(adas.id(), new End.Stopped("ada"));
            AgentFixture.await(agent, adas.id(), "ended");
            bens = bench.startAndAwaitReady(agent, "ben", "desk").id();
        }
        deleteRecord(journal.resolve(adas.id().value()));
        deleteRecord(journal.resolve(bens.value()));
        copy(backup, journal);
        int launches = bench.machine.launches.get();
        try (Agent agent = bench.open()) {
            assertThat(endOf(agent, adas.id())).isInstanceOf(End.Exited.class);
            assertThat(agent.admit(
                            new AccessRequest(adas.id(), AgentFixture.principal("ada"), AccessRequest.Traffic.HTTP)))
                    .isInstanceOf(Verdict.Gone.class);
            assertThat(bench.machine.launches).hasValue(launches);
            // A new session with the same key gets a new ID.
            assertThat(bench.startAndAwaitReady(agent, "ada", "desk").id()).isNotIn(adas.id(), bens);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var all = Files.walk(from)) {
            for (Path file : all.toList()) {
                Path there = to.resolve(from.relativize(file));
                if (!Files.isDirectory(there)) Files.copy(file, there);
            }
        }
    }

    @Test
    void a_session_survives_a_flipped_bit_in_one_copy_of_its_record() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        Path directory = bench.state.resolve("journal/" + session.id());
        byte[] good = Files.readAllBytes(directory.resolve(SessionJournal.RECORD));
        SessionJournal journal = SessionJournal.open(bench.state);
        for (String name : List.of(SessionJournal.RECORD, SessionJournal.BACKUP)) {
            // Corrupt every byte of the header but only a sample of the rest, because each iteration writes and syncs.
            for (int i = 0; i < good.length; i += i < 20 ? 1 : 29) {
                byte[] bad = good.clone();
                bad[i] ^= (byte) (1 << i % 8);
                Files.write(directory.resolve(name), bad);
                assertThat(journal.read().records())
                        .as("byte %d of %s", i, name)
                        .hasSize(1);
                assertThat(Files.readAllBytes(directory.resolve(name))).isEqualTo(good);
            }
        }
        try (Agent agent = bench.open()) {
            assertThat(agent.current().session(session.id())).contains(session);
        }
    }

    @Test
    void every_flipped_bit_of_a_record_is_noticed() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        byte[] good = Files.readAllBytes(bench.state.resolve("journal/" + session.id() + "/record"));
        assertThat(SessionRecordFormat.read(good).id()).isEqualTo(session.id());
        for (int bit = 0; bit < good.length * 8; bit++) {
            byte[] bad = good.clone();
            bad[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(isRefused(bad)).as("bit %d", bit).isTrue();
        }
        for (int length = 0; length < good.length; length++)
            assertThat(isRefused(Arrays.copyOf(good, length)))
                    .as("cut to %d", length)
                    .isTrue();
    }

    @Test
    void a_workload_with_unreadable_records_keeps_running() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        for (String name : List.of(SessionJournal.RECORD, SessionJournal.BACKUP))
            Files.writeString(bench.state.resolve("journal/" + session.id() + "/" + name), "torn");
        try (Agent agent = bench.open()) {
            assertThat(agent.current().sessions()).isEmpty();
            assertThat(bench.machine.alive(session.id())).isEqualTo(1);
        }
    }

    @Test
    void a_workload_without_a_record_keeps_running_and_raises_an_alert_until_it_ends() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        deleteRecord(bench.state.resolve("journal/" + session.id()));
        try (Agent agent = bench.open()) {
            assertThat(agent.current().session(session.id())).isEmpty();
            assertThat(bench.machine.running).as("it goes on").hasValue(1);
            List<Alert> alerts = agent.alerts().activeAlerts();
            assertThat(alerts).hasSize(1);
            assertThat(alerts.getFirst().about()).isEqualTo("orphan");
            assertThat(alerts.getFirst().what())
                    .contains("session " + session.id())
                    .contains("pid");
            assertThat(alerts.getFirst().next())
                    .contains("kill")
                    .contains(session.id().value());
            bench.machine.end(session.id(), new WorkloadStatus.Exited(0));
            assertThat(agent.alerts().activeAlerts()).isEmpty();
        }
    }

    @Test
    void a_restart_removes_partial_writes_and_sessions_that_were_never_launched() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        Path journal = bench.state.resolve("journal");
        Path kept = journal.resolve(session.id().value());
        Path never = Files.createDirectory(journal.resolve(AgentContext.newId().value()));
        for (Path directory : List.of(kept, never))
            for (String name : List.of(SessionJournal.RECORD, SessionJournal.BACKUP))
                Files.writeString(directory.resolve(name + ".new"), "torn");
        Path damaged =
                Files.createDirectory(journal.resolve(AgentContext.newId().value()));
        Files.writeString(damaged.resolve(SessionJournal.RECORD), "torn");
        try (Agent agent = bench.open()) {
            assertThat(agent.current().session(session.id())).contains(session);
            try (var left = Files.list(kept)) {
                assertThat(left.map(file -> file.getFileName().toString()))
                        .containsExactlyInAnyOrder(
                                SessionJournal.RECORD, SessionJournal.BACKUP, RememberedAppFile.NAME);
            }
            assertThat(never).doesNotExist();
            assertThat(damaged.resolve(SessionJournal.RECORD))
                    .as("somebody may want to look")
                    .exists();
        }
    }

    @Test
    void a_session_with_a_record_is_not_an_orphan() throws Exception {
        startSessionAndCloseAgent("desk");
        try (Agent agent = bench.open()) {
            assertThat(agent.alerts().activeAlerts()).isEmpty();
        }
    }

    @Test
    void a_drained_node_is_drained_after_a_restart_until_it_is_undrained() throws Exception {
        Session session = startSessionAndCloseAgent("desk");
        try (Agent agent = bench.open()) {
            agent.drain(true);
        }
        try (Agent agent = bench.open()) {
            assertThat(agent.current().nodes().getFirst().draining()).isTrue();
            assertThat(bench.start(agent, "ben", "desk")).isInstanceOf(StartResult.Draining.class);
            assertThat(bench.start(agent, "ada", "desk"))
                    .as("hers goes on")
                    .isEqualTo(new StartResult.Existing(session));
            agent.drain(false);
        }
        try (Agent agent = bench.open()) {
            assertThat(agent.current().nodes().getFirst().draining()).isFalse();
            bench.startAndAwaitReady(agent, "ben", "desk");
        }
    }

    @Test
    void stopping_all_sessions_does_not_leave_the_node_drained_after_a_restart() throws Exception {
        try (Agent agent = bench.open()) {
            agent.stopAll(new End.Stopped("admin"), AgentFixture.TIMEOUT);
            assertThat(bench.start(agent, "ada", "desk")).isInstanceOf(StartResult.Draining.class);
        }
        try (Agent agent = bench.open()) {
            bench.startAndAwaitReady(agent, "ada", "desk");
        }
    }

    private static void deleteRecord(Path record) throws IOException {
        try (var files = Files.list(record)) {
            for (Path file : files.toList()) Files.delete(file);
        }
        Files.delete(record);
    }

    @Test
    void the_epoch_rises_with_every_start() throws Exception {
        for (int i = 0; i < 3; i++) bench.open().close();
        assertThat(Files.readString(bench.state.resolve("epoch"))).isEqualTo("3");
    }

    @Test
    void twenty_sessions_survive_twenty_restarts() throws Exception {
        bench.capacity = new Capacity(new Resources(64_000, 64L << 30), 40, 8);
        List<Session> sessions = new ArrayList<>();
        try (Agent agent = bench.open()) {
            for (int i = 0; i < 20; i++) sessions.add(bench.startGranted(agent, "user" + i, "desk"));
            for (Session session : sessions) AgentFixture.await(agent, session.id(), "ready");
        }
        for (int round = 0; round < 20; round++)
            try (Agent agent = bench.open()) {
                for (Session session : sessions) AgentFixture.await(agent, session.id(), "ready");
            }
        assertThat(bench.machine.launches).hasValue(20);
        assertThat(bench.machine.running).hasValue(20);
    }

    private Session startSessionAndCloseAgent(String app) throws Exception {
        try (Agent agent = bench.open()) {
            return bench.startAndAwaitReady(agent, "ada", app);
        }
    }

    private static boolean recordsEnd(Path record) {
        try {
            return SessionRecordFormat.read(Files.readAllBytes(record))
                    .progress()
                    .end()
                    .isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isRefused(byte[] bytes) {
        try {
            SessionRecordFormat.read(bytes);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static End endOf(Agent agent, SessionId id) throws InterruptedException {
        return ((Ended) AgentFixture.await(agent, id, "ended").state()).end();
    }
}
