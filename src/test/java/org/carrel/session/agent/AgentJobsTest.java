package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.Homes;
import org.carrel.session.StartResult;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.agent.storage.SessionRecordFormat;
import org.carrel.session.history.SessionAuditor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentJobsTest {
    private static final SessionKey KEY = JobKeys.of(new UserId("ada"), new AppId("desk"), new byte[8]);
    private static final Job JOB = new Job(List.of("make"), "", Job.DEFAULT_TIME_LIMIT);

    private AgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path root) throws Exception {
        bench = new AgentFixture(root).app("desk", "answers").app("hung", "deaf");
        bench.sampleInterval = Duration.ofMillis(20);
        bench.capacity = new Capacity(new Resources(64_000, 64L << 30), 40, 1);
    }

    @AfterEach
    void tearDown() throws Exception {
        bench.close();
    }

    @Test
    void a_job_outlives_the_idle_editor_beside_it_and_stops_at_its_time_limit() throws Exception {
        try (Agent agent = bench.open()) {
            SessionId job = start(agent);
            SessionId editor = bench.startAndAwaitReady(agent, "ada", "desk").id();
            AgentTest.awaitTrue(() -> isRecordedAsReady(job) && isRecordedAsReady(editor));
            assertThat(agent.admit(new AccessRequest(job, AgentFixture.principal("ada"), AccessRequest.Traffic.HTTP)))
                    .isInstanceOf(Verdict.Absent.class);

            bench.clockOffset.set(Duration.ofHours(23));
            assertThat(endOf(agent, editor)).isInstanceOf(End.Idle.class);
            assertThat(bench.machine.alive(job)).isOne();

            bench.clockOffset.set(Duration.ofHours(25));
            assertThat(endOf(agent, job).sentence()).endsWith("the job reached its time limit of 24 h");
        }
    }

    @Test
    void a_job_that_its_script_stopped_while_carrel_was_down_has_reached_its_time_limit() throws Exception {
        SessionId job;
        try (Agent agent = bench.open()) {
            job = AgentFixture.await(agent, start(agent), "ready").id();
        }
        bench.machine.print(job, "carrel: the job has reached its time limit");
        bench.machine.end(job, new WorkloadStatus.Exited(0));
        bench.clockOffset.set(Duration.ofHours(25));

        try (Agent agent = bench.open()) {
            assertThat(endOf(agent, job).sentence()).endsWith("the job reached its time limit of 24 h");
        }
    }

    @Test
    void a_job_that_exits_at_once_has_not_failed_to_start() throws Exception {
        try (Agent agent = bench.open(step -> {
            if (step.equals("after launch"))
                bench.machine.end(bench.machine.launchOrder.getLast(), new WorkloadStatus.Exited(0));
        })) {
            assertThat(endOf(agent, start(agent)).isFault()).isFalse();
        }
    }

    @Test
    void a_job_that_a_power_cut_has_ended_is_not_repeated() throws Exception {
        SessionId job;
        try (Agent agent = bench.open()) {
            job = AgentFixture.await(agent, start(agent), "ready").id();
        }
        bench.machine.end(job, new WorkloadStatus.Vanished());

        try (Agent agent = bench.open()) {
            agent.resumeJobs(Homes.SHARED);
            assertThat(endOf(agent, job)).isInstanceOf(End.Lost.class);
            assertThat(reserve(agent, JOB)).isInstanceOf(NodeAnswer.Existing.class);
        }
    }

    @Test
    void a_job_whose_launch_was_interrupted_is_not_repeated() throws Exception {
        SessionId job;
        try (Agent agent = bench.open(step -> {
            if (step.equals("after launch")) throw new AssertionError("a simulated crash");
        })) {
            job = start(agent);
            AgentTest.awaitTrue(() -> bench.machine.alive(job) == 1);
        }
        bench.machine.end(job, new WorkloadStatus.Exited(0));

        try (Agent agent = bench.open()) {
            agent.resumeJobs(Homes.SHARED);
            assertThat(endOf(agent, job).sentence()).contains("whether the job ran");
        }
    }

    @Test
    void a_queued_job_starts_after_a_restart() throws Exception {
        SessionId job = queueJobAndCloseAgent();

        try (Agent agent = bench.open()) {
            agent.resumeJobs(Homes.SHARED);
            assertThat(AgentFixture.await(agent, job, "ready").job()).contains(JOB);
            assertThat(bench.machine.launchOrder).containsOnlyOnce(job);
        }
    }

    @Test
    void disabling_a_user_stops_the_job_but_not_the_editor() throws Exception {
        try (Agent agent = bench.open()) {
            SessionId job = AgentFixture.await(agent, start(agent), "ready").id();
            SessionId editor = bench.startAndAwaitReady(agent, "ada", "desk").id();
            bench.users.disable("ada");

            assertThat(endOf(agent, job)).isEqualTo(End.Stopped.ACCOUNT_DISABLED);
            assertThat(bench.machine.alive(job)).isZero();
            assertThat(bench.machine.alive(editor)).isOne();
        }
    }

    @Test
    void a_job_is_not_launched_after_its_owner_was_disabled() throws Exception {
        try (Agent agent = bench.open(step -> {
            if (step.equals("before intent")) bench.users.disable("ada");
        })) {
            assertThat(endOf(agent, start(agent))).isEqualTo(End.Stopped.ACCOUNT_DISABLED);
        }
        assertThat(bench.machine.launchOrder).isEmpty();
    }

    @Test
    void a_job_that_is_stopped_while_its_launch_is_prepared_never_runs() throws Exception {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        try (Agent agent = bench.open(_ -> stopped.join())) {
            SessionId job = start(agent);
            agent.stop(job, new End.Stopped("ada"));
            stopped.complete(true);
            assertThat(endOf(agent, job)).isEqualTo(new End.Stopped("ada"));
        }
        assertThat(bench.machine.launchOrder).isEmpty();
    }

    @Test
    void a_job_stops_after_its_owner_has_lost_the_app() throws Exception {
        Audience course = new Audience(Set.of(), Set.of("stats"));
        bench.apps.computeIfPresent(
                KEY.app(), (_, it) -> new AppCatalog.Entry(it.app().withAudience(course), it.problem()));
        bench.users.setGroups("ada", "stats");
        try (Agent agent = bench.open()) {
            SessionId job = AgentFixture.await(agent, start(agent), "ready").id();
            bench.users.setGroups("ada");

            AgentTest.awaitTrue(() -> {
                bench.clockOffset.updateAndGet(it -> it.plusSeconds(1));
                return bench.machine.alive(job) == 0;
            });
            assertThat(bench.clockOffset.get()).isGreaterThan(Duration.ofSeconds(20));
            assertThat(endOf(agent, job).sentence()).endsWith("you no longer have access to the app");
        }
    }

    @Test
    void an_end_while_carrel_is_stopped_reaches_the_audit_log() throws Exception {
        SessionId job;
        try (Agent agent = bench.open()) {
            job = AgentFixture.await(agent, start(agent), "ready").id();
        }
        bench.machine.end(job, new WorkloadStatus.Exited(0));

        List<Audit.Entry> entries = new CopyOnWriteArrayList<>();
        try (Agent agent = bench.open();
                var _ = new SessionAuditor(agent, entries::add, agent.startedAt())) {
            AgentTest.awaitTrue(() -> !entries.isEmpty());
        }
        assertThat(entries).extracting(Audit.Entry::what).containsExactly(Audit.EventType.SESSION_ENDED);
    }

    @Test
    void a_queued_job_fails_if_its_app_no_longer_allows_jobs() throws Exception {
        SessionId job = queueJobAndCloseAgent();
        bench.apps.computeIfPresent(
                KEY.app(),
                (_, it) -> new AppCatalog.Entry(
                        it.app().withLaunching(it.app().launching().withJobs(false)), it.problem()));

        try (Agent agent = bench.open()) {
            agent.resumeJobs(Homes.SHARED);
            assertThat(endOf(agent, job).message()).isEqualTo(Job.NOT_ALLOWED);
        }
    }

    @Test
    void an_editor_whose_name_looks_like_that_of_a_job_can_start_again() throws Exception {
        try (Agent agent = bench.open()) {
            SessionId editor = ((NodeAnswer.Granted) reserve(agent, Purpose.INTERACTIVE))
                    .session()
                    .id();
            assertThat(AgentFixture.await(agent, editor, "ready").purpose()).isEqualTo(Purpose.INTERACTIVE);
            agent.stop(editor, new End.Stopped("ada"));
            endOf(agent, editor);

            assertThat(agent.start(KEY, new RequestId("second-request"))).isInstanceOf(StartResult.Granted.class);
        }
    }

    private SessionId queueJobAndCloseAgent() throws Exception {
        SessionId blocker;
        SessionId job;
        try (Agent agent = bench.open()) {
            blocker = bench.startGranted(agent, "bob", "hung").id();
            job = AgentFixture.await(agent, start(agent), "reserved").id();
        }
        bench.machine.end(blocker, new WorkloadStatus.Exited(1));
        return job;
    }

    private boolean isRecordedAsReady(SessionId id) {
        try {
            return SessionRecordFormat.read(Files.readAllBytes(bench.state.resolve("journal/" + id + "/record")))
                    .progress()
                    .readyAt()
                    .isPresent();
        } catch (IOException notWrittenYet) {
            return false;
        }
    }

    private static SessionId start(Agent agent) throws Exception {
        return ((NodeAnswer.Granted) reserve(agent, JOB)).session().id();
    }

    private static NodeAnswer reserve(Agent agent, Purpose purpose) throws Exception {
        FencingToken token = new FencingToken(1, new NodeName("n1"), 1);
        return agent.answer(new PlacementCall.Reserve(
                        KEY, "ticket", token, agent.epoch(), Duration.ZERO, Selection.NONE, purpose))
                .orElseThrow();
    }

    private static End endOf(Agent agent, SessionId id) throws Exception {
        return ((SessionState.Ended) AgentFixture.await(agent, id, "ended").state()).end();
    }
}
