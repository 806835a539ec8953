package org.carrel.feature.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.engine.Engine;
import org.carrel.launch.engine.EngineChoices;
import org.carrel.launch.engine.EngineContract;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmCommand.Query;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

/// Adds Slurm's own answers to the contract of all engines. It runs against the real Slurm and against `FakeSlurm`.
abstract class SlurmContract extends EngineContract {
    final SlurmJobNames names = new SlurmJobNames(installation, TestSlurmJob.ACCOUNTS);
    /// Makes the queries about limits fail, so that Slurm itself has to judge each job.
    volatile boolean areLimitsUnknown;
    /// Simulates a starter that is killed after sbatch has run.
    volatile boolean losesAnswers;

    abstract SlurmRunner slurm() throws Exception;

    abstract SlurmSettings settings() throws Exception;

    abstract long activeJobs(SessionId id) throws Exception;

    abstract void setPaused(boolean isPaused) throws Exception;

    abstract void hideJobs() throws Exception;

    /// Configures the cluster like a site that schedules only CPUs, and does not set `RealMemory`.
    abstract void unsetMemory() throws Exception;

    @Override
    protected Engine open(String id) throws Exception {
        SlurmRunner slurm = slurm();
        SlurmRunner faulty = new SlurmRunner() {
            @Override
            public Output run(SlurmCommand command) throws IOException, InterruptedException {
                return slurm.run(command);
            }

            @Override
            public Output runAs(UserId user, SlurmCommand command)
                    throws IOException, LaunchException, InterruptedException {
                if (areLimitsUnknown && command instanceof Query) throw new IOException("no answer");
                Output output = slurm.runAs(user, command);
                if (losesAnswers && command instanceof SlurmCommand.Submit) throw new IOException("no answer");
                return output;
            }
        };
        return new SlurmEngine(
                settings(), new SlurmJobNames(id, TestSlurmJob.ACCOUNTS), faulty, InstantSource.system());
    }

    @Override
    protected LaunchSpec spec(SessionId id, String directory, List<String> command) {
        return new TestSlurmJob("user1", "").spec(id, directory, command);
    }

    @Override
    protected boolean existsInScheduler(SessionId id) throws Exception {
        return activeJobs(id) > 0;
    }

    private static Map<TestSlurmJob, Message> impossibleJobs() {
        return Map.ofEntries(
                Map.entry(new TestSlurmJob("user1", "account=none"), SlurmMessages.NO_ACCOUNT),
                Map.entry(new TestSlurmJob("user2", "account=course"), SlurmMessages.NO_ACCOUNT),
                Map.entry(new TestSlurmJob("stranger", ""), SlurmMessages.NO_ACCOUNT),
                Map.entry(new TestSlurmJob("user1", "partition=none"), SlurmMessages.NO_PARTITION),
                Map.entry(new TestSlurmJob("user2", "qos=single"), SlurmMessages.NO_QOS),
                Map.entry(new TestSlurmJob("user1", "mib=900000"), SlurmMessages.TOO_LARGE),
                Map.entry(new TestSlurmJob("user1", "gpus=3"), SlurmMessages.TOO_LARGE),
                Map.entry(new TestSlurmJob("user1", "gpus=1 gpu-type=a100"), SlurmMessages.TOO_LARGE),
                // Slurm accepts the following jobs.
                Map.entry(new TestSlurmJob("user1", "cpu=64"), SlurmMessages.TOO_LARGE),
                Map.entry(new TestSlurmJob("user1", "hours=10"), SlurmMessages.TOO_LONG),
                Map.entry(new TestSlurmJob("user1", "qos=single"), SlurmMessages.TOO_LONG),
                Map.entry(new TestSlurmJob("user4", "partition=long"), SlurmMessages.ACCOUNT_EXCLUDED));
    }

    @Test
    void a_users_short_job_runs_although_its_editor_asks_for_too_much_time() throws Exception {
        TestSlurmJob job = new TestSlurmJob("user1", "hours=10");
        job.purpose = new Job(List.of("fit"), "", Duration.ofMinutes(10));
        awaitAlive(submit(job));
    }

    @Test
    void jobs_run_on_nodes_that_report_one_megabyte() throws Exception {
        unsetMemory();
        // Until Carrel has seen the nodes, it requests memory, and Slurm refuses the job.
        areLimitsUnknown = true;
        assertThat(awaitEnd(submit(new TestSlurmJob("user3", ""))))
                .isEqualTo(SlurmJobStates.cannotStart(SlurmMessages.TOO_LARGE));
        areLimitsUnknown = false;
        awaitAlive(submit(new TestSlurmJob("user1", "")));
        areLimitsUnknown = true;
        awaitAlive(submit(new TestSlurmJob("user2", "")));

        SlurmRunner slurm = slurm();
        var report = SlurmCheck.run(
                settings(),
                TestSlurmJob.ACCOUNTS,
                List.of(new TestSlurmJob("user1", "").app),
                query -> slurm.run(query).textOrThrow());
        assertThat(report.warnings()).singleElement().asString().contains("set RealMemory");
    }

    @Test
    void an_impossible_job_is_neither_offered_nor_submitted() throws Exception {
        for (var each : impossibleJobs().entrySet()) {
            TestSlurmJob job = each.getKey();
            assertThat(((EngineChoices) engine).refusal(job.user, job.app)).contains(each.getValue());
            assertThat(engine.status(submit(job))).contains(SlurmJobStates.cannotStart(each.getValue()));
            assertThat(activeJobs(job.id)).isZero();
        }
    }

    @Test
    void an_impossible_job_ends_with_a_reason_if_only_slurm_can_judge_it() throws Exception {
        areLimitsUnknown = true;
        Map<TestSlurmJob, Message> jobs = impossibleJobs();
        for (TestSlurmJob job : jobs.keySet()) submit(job);
        for (var each : jobs.entrySet()) {
            SessionId id = each.getKey().id;
            // Slurm may report the general reason PartitionConfig before a specific one, or instead of it.
            assertThat(awaitEnd(id))
                    .isIn(
                            SlurmJobStates.cannotStart(each.getValue()),
                            SlurmJobStates.cannotStart(SlurmMessages.OUTSIDE_PARTITION));
            engine.remove(id);
            assertThat(activeJobs(id)).isZero();
        }
    }

    @Test
    void a_waiting_job_has_a_reason_a_place_and_an_estimate() throws Exception {
        awaitAlive(submit(new TestSlurmJob("user1", "partition=long cpu=4")));
        awaitAlive(submit(new TestSlurmJob("user1", "qos=single hours=0.5")));
        SessionId limited = submit(new TestSlurmJob("user1", "qos=single hours=0.5"));
        assertThat(engine.status(submit(new TestSlurmJob("user1", "qos=single hours=0.5"))))
                .contains(SlurmJobStates.cannotStart(
                        Message.of("slurm.submit-limit", "you have already submitted as many jobs as Slurm allows")));
        SessionId first = submit(new TestSlurmJob("user2", "partition=long cpu=4"));
        SessionId second = submit(new TestSlurmJob("user3", "partition=long cpu=4"));
        SessionId closed = submit(new TestSlurmJob("user2", "partition=closed"));

        assertThat(awaitReason(first, "nodes are busy").ahead()).hasValue(0);
        assertThat(awaitReason(second, "higher priority").ahead()).hasValue(1);
        assertThat(awaitReason(limited, "already running").ahead()).isEmpty();
        assertThat(awaitReason(closed, "closed").expectedStart()).isEmpty();
        Await.until(
                "an estimate",
                timeout(),
                () -> awaitReason(first, "nodes are busy")
                        .expectedStart()
                        .filter(SlurmContract::isInAnHour)
                        .isPresent());
        assertThat(engine.timeLimit(first)).isEmpty();

        cancel(closed);
        assertThat(awaitEnd(closed)).isEqualTo(terminated(Cause.CANCELED));
    }

    @Test
    void a_paused_controller_runs_the_unanswered_job_exactly_once() throws Exception {
        areLimitsUnknown = true;
        TestSlurmJob job = new TestSlurmJob("user1", "");
        setPaused(true);
        try {
            awaitReason(submit(job), "not responding");
        } finally {
            setPaused(false);
        }
        awaitAlive(job.id);
        assertThat(activeJobs(job.id)).isOne();
    }

    @Test
    void a_job_is_found_if_the_starter_dies_before_it_answers() throws Exception {
        losesAnswers = true;
        SessionId id = submit(new TestSlurmJob("user1", "partition=closed"));
        awaitReason(id, "closed");
        assertThat(activeJobs(id)).isOne();
        engine.remove(id);
        assertThat(activeJobs(id)).isZero();
    }

    @Test
    void a_stopped_controller_refuses_new_jobs_and_raises_an_alert() throws Exception {
        SessionId waiting = submit(new TestSlurmJob("user1", "partition=closed"));
        stopScheduler();
        try {
            assertThat(engine.status(submit(new TestSlurmJob("user1", ""))))
                    .contains(SlurmJobStates.cannotStart(
                            Message.of("slurm.unreachable", "Slurm is not reachable; try again later")));
            awaitReason(waiting, "not responding");
            Await.until("an alert", () -> engine.activeAlerts().toString().contains("Unable to contact"));
        } finally {
            startScheduler();
        }
        awaitReason(waiting, "closed");
        Await.until("the alert ends", () -> engine.activeAlerts().isEmpty());
    }

    @Test
    void hidden_jobs_are_followed_as_their_owner() throws Exception {
        hideJobs();
        SessionId id = submit(new TestSlurmJob("user2", ""));
        awaitAlive(id);
        assertThat(slurm().run(new SlurmCommand.ListJobs(false, "x")).textOrThrow())
                .isEmpty();
        assertThat(engine.timeLimit(id)).get().matches(SlurmContract::isInAnHour);
        cancel(id);
        assertThat(awaitEnd(id)).isEqualTo(terminated(Cause.CANCELED));
    }

    @Test
    void the_job_of_another_user_with_the_same_name_is_not_the_session() throws Exception {
        TestSlurmJob job = new TestSlurmJob("user1", "partition=closed");
        UserId other = new UserId("user2");
        slurm().runAs(
                        other,
                        new SlurmCommand.Submit(
                                names.of(job.id),
                                SlurmOptions.allocation(new TestSlurmJob("user2", "hours=10").app, Purpose.INTERACTIVE),
                                "true\n"))
                .textOrThrow();
        awaitReason(submit(job), "closed");
        slurm().runAs(other, new SlurmCommand.Cancel(names.of(job.id))).textOrThrow();
        assertThat(activeJobs(job.id)).isOne();
    }

    @Test
    void the_check_names_what_is_missing() throws Exception {
        SlurmRunner slurm = slurm();
        List<App> apps = Stream.of("", "partition=gone", "account=x qos=y", "partition=closed", "hours=3")
                .map(options -> new TestSlurmJob("user1", options).app)
                .toList();
        var report = SlurmCheck.run(
                settings(),
                SystemAccountMapping.NONE,
                apps,
                query -> slurm.run(query).textOrThrow());
        assertThat(report.summary())
                .singleElement()
                .asString()
                .endsWith("cluster test, partitions: short, long, closed");
        assertThat(report.errors())
                .hasSize(4)
                .asString()
                .contains("sessions.accounts", "no partition gone", "no account x", "no QoS y");
        assertThat(report.warnings()).hasSize(2).asString().contains("closed is not up", SlurmMessages.TOO_LONG.text());
    }

    SessionId submit(TestSlurmJob job) throws Exception {
        engine.submit(job.submission(engine.directory(job.id)));
        return job.id;
    }

    void awaitAlive(SessionId id) throws Exception {
        awaitStatus(id, WorkloadStatus.Alive.class::isInstance);
    }

    QueueStatus awaitReason(SessionId id, String reason) throws Exception {
        WorkloadStatus status = awaitStatus(
                id,
                it -> it instanceof WorkloadStatus.Waiting(var queue)
                        && queue.reason().text().contains(reason));
        return ((WorkloadStatus.Waiting) status).queue();
    }

    private WorkloadStatus awaitStatus(SessionId id, Predicate<WorkloadStatus> condition) throws Exception {
        AtomicReference<WorkloadStatus> last = new AtomicReference<>();
        try {
            Await.until("the expected status", timeout(), () -> {
                last.set(engine.status(id).orElseThrow());
                assertThat(last.get()).isInstanceOfAny(WorkloadStatus.Waiting.class, WorkloadStatus.Alive.class);
                return condition.test(last.get());
            });
        } catch (Exception | AssertionError failed) {
            throw new AssertionError("the status is " + last, failed);
        }
        return last.get();
    }

    static WorkloadStatus terminated(Cause cause) {
        return new WorkloadStatus.Terminated(new Termination(cause, Message.EMPTY));
    }

    static boolean isInAnHour(Instant time) {
        return Duration.between(Instant.now().plusSeconds(3600), time).abs().toMinutes() < 5;
    }
}
