package org.carrel.feature.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.engine.Engine;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the Slurm contract against the double.
class SlurmEngineTest extends SlurmContract {
    private final FakeSlurm slurm = new FakeSlurm();

    @Override
    SlurmRunner slurm() {
        return slurm;
    }

    @Override
    SlurmSettings settings() {
        return new SlurmSettings("/bin/sh", "/tmp", Duration.ofMillis(20), Duration.ofMillis(5), Duration.ofDays(1));
    }

    @Override
    protected Duration timeout() {
        return Duration.ofSeconds(20);
    }

    @Override
    long activeJobs(SessionId id) {
        return slurm.activeJobs(id);
    }

    @Override
    void setPaused(boolean isPaused) {
        slurm.controller = isPaused ? FakeSlurm.Controller.PAUSED : FakeSlurm.Controller.UP;
    }

    @Override
    void unsetMemory() {
        slurm.nodeMemoryMib = 1;
    }

    @Override
    void hideJobs() {
        slurm.hidesJobs = true;
    }

    @Override
    protected void stopScheduler() {
        slurm.controller = FakeSlurm.Controller.DOWN;
    }

    @Override
    protected void startScheduler() {
        slurm.controller = FakeSlurm.Controller.UP;
    }

    @Override
    protected void cancel(SessionId id) {
        slurm.set(names.of(id), "CANCELLED", "None", 15);
    }

    @Override
    protected void onSubmitted(SessionId id, OptionalInt exitStatus) {
        exitStatus.ifPresent(status -> slurm.set(names.of(id), "FAILED", "NonZeroExitCode", status << 8));
    }

    @ParameterizedTest
    @CsvSource({
        "TIMEOUT,0,TIME_LIMIT",
        "OUT_OF_MEMORY,253,MEMORY",
        "NODE_FAIL,0,NODE_LOST",
        "PREEMPTED,0,EVICTION",
        "CANCELLED,15,CANCELED"
    })
    void reports_the_cause_even_after_the_controller_has_forgotten_the_job(String state, int status, Cause cause)
            throws Exception {
        for (boolean isForgotten : List.of(false, true)) {
            SessionId id = startRunning();
            slurm.change(names.of(id), job -> {
                job.state = state;
                job.waitStatus = status;
                job.isForgotten = isForgotten;
            });
            assertThat(awaitEnd(id)).isEqualTo(terminated(cause));
        }
    }

    @ParameterizedTest
    @CsvSource({"JobLaunchFailure", "RaisedSignal:53(Real-time signal 19)"})
    void explains_a_job_that_slurm_could_not_launch(String reason) throws Exception {
        SessionId id = startRunning();
        slurm.set(names.of(id), "FAILED", reason, 53);
        assertThat(awaitEnd(id)).isEqualTo(SlurmJobStates.cannotStart(SlurmMessages.LAUNCH_FAILED));
    }

    @Test
    void a_removal_waits_for_an_sbatch_that_outlived_the_previous_process() throws Exception {
        TestSlurmJob job = new TestSlurmJob("user1", "");
        engine.track(job.id, job.user, Instant.now());
        Await.until("several polls", () -> slurm.commands.size() > 12);
        assertThatThrownBy(() -> engine.remove(job.id)).isInstanceOf(IOException.class);

        slurm.runAs(
                job.user,
                new SlurmCommand.Submit(names.of(job.id), SlurmOptions.allocation(job.app, Purpose.INTERACTIVE), ""));
        Await.until("the job is seen", () -> engine.status(job.id).isPresent());
        engine.remove(job.id);
        assertThat(activeJobs(job.id)).isZero();
    }

    @Test
    void an_unanswered_job_that_never_appears_ends_with_the_error() throws Exception {
        setPaused(true);
        SessionId id = submit(new TestSlurmJob("stranger", ""));
        setPaused(false);
        assertThat(awaitEnd(id).toString()).contains(SlurmMessages.NOT_ACCEPTED.text(), "Socket timed out");
    }

    @Test
    void the_directory_does_not_follow_from_the_name_of_the_job() throws Exception {
        SessionId id = LauncherContract.newId();
        try (Engine other = open(installation)) {
            assertThat(engine.directory(id)).isNotEqualTo(other.directory(id));
        }
    }
}
