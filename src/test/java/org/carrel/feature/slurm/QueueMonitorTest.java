package org.carrel.feature.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests when Carrel asks Slurm, and what it concludes from the answers.
class QueueMonitorTest {
    private final TestClock clock = new TestClock();
    private final FakeSlurm slurm = new FakeSlurm();
    private final SlurmJobNames names = new SlurmJobNames("0123456789ab", TestSlurmJob.ACCOUNTS);
    private SlurmSettings settings;
    private QueueMonitor monitor;

    @BeforeEach
    void open() {
        open(10, 2);
    }

    private void open(int interval, int minInterval) {
        settings = new SlurmSettings(
                "/carrel", "/tmp", Duration.ofSeconds(interval), Duration.ofSeconds(minInterval), Duration.ofDays(1));
        monitor = new QueueMonitor(settings, names, slurm, clock);
    }

    @Test
    void one_call_serves_all_jobs_and_the_first_calls_come_sooner() throws Exception {
        for (int i = 0; i < 100; i++) submit("user" + (1 + i % 4));
        assertThat(callsWithin(40)).containsExactly(0, 2, 4, 8, 16, 26, 36);
    }

    @Test
    void a_site_can_limit_carrel_to_one_call_in_two_minutes() throws Exception {
        open(120, 120);
        submit("user1");
        assertThat(callsWithin(20)).containsExactly(0);
        submit("user2");
        assertThat(callsWithin(300)).containsExactly(100, 220);
    }

    @Test
    void a_connected_job_is_checked_rarely_until_it_disconnects() throws Exception {
        TrackedSlurmJob job = submit("user1");
        job.onConnectionChange(true, clock.instant());
        assertThat(callsWithin(200)).containsExactly(0, 120);
        job.onConnectionChange(false, clock.instant());
        assertThat(callsWithin(3)).containsExactly(0, 2);
    }

    @Test
    void hidden_jobs_cost_one_call_for_each_owner_but_not_during_an_outage() throws Exception {
        slurm.hidesJobs = true;
        for (int i = 0; i < 30; i++) submit("user" + (1 + i % 3));
        assertThat(callsWithin(2)).hasSize(1 + 3);
        slurm.controller = FakeSlurm.Controller.DOWN;
        assertThat(callsWithin(1)).hasSize(1 + 1);
    }

    @Test
    void a_long_outage_ends_no_job() throws Exception {
        TrackedSlurmJob job = submit("user1");
        callsWithin(1);
        slurm.controller = FakeSlurm.Controller.PAUSED;
        callsWithin(7200);
        assertThat(job.status()).contains(new WorkloadStatus.Alive());
    }

    @Test
    void the_first_list_after_a_pause_does_not_prove_that_a_job_was_lost() throws Exception {
        TrackedSlurmJob job =
                new TrackedSlurmJob(LauncherContract.newId(), new UserId("user1"), clock.instant(), settings);
        job.onAnswerLost("timeout", clock.instant(), clock.instant());
        monitor.add(job);
        slurm.controller = FakeSlurm.Controller.PAUSED;
        callsWithin(200);
        slurm.controller = FakeSlurm.Controller.UP;
        assertThat(callsWithin(10)).isNotEmpty();
        assertThat(job.existence()).isEqualTo(TrackedSlurmJob.Existence.UNKNOWN);
        callsWithin(10);
        assertThat(job.existence()).isEqualTo(TrackedSlurmJob.Existence.ENDED);
    }

    @Test
    void a_line_break_in_the_name_of_another_job_adds_no_row() throws Exception {
        String row = "1|%s|user1|TIMEOUT|short|N/A|N/A|0|None|" + names.of(LauncherContract.newId()) + "|(null)\n";
        String other = "2|marker|user2|RUNNING|short|N/A|N/A|0|None|name\n";
        var command = new SlurmCommand.ListJobs(false, "marker");
        assertThat(SlurmJobRow.parse(other + row.formatted("guess"), command, names))
                .isEmpty();
        assertThat(SlurmJobRow.parse(other + row.formatted("marker"), command, names))
                .hasSize(1);
        assertThatThrownBy(() -> SlurmJobRow.parse("JOBID USER\n1 user1\n", command, names))
                .isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "short,PartitionTimeLimit,false",
        "'short,long',PartitionTimeLimit,true",
        "'short,long',launch failed requeued held,false"
    })
    void a_job_waits_if_another_of_its_partitions_may_run_it(String partitions, String reason, boolean waits)
            throws Exception {
        String line = "1|marker|user1|PENDING|%s|N/A|N/A|0:0|%s|%s|(null)"
                .formatted(partitions, reason, names.of(LauncherContract.newId()));
        SlurmJobRow row = SlurmJobRow.parse(line, new SlurmCommand.ListJobs(false, "marker"), names)
                .getFirst();
        assertThat(SlurmJobStates.status(row))
                .containsInstanceOf(waits ? WorkloadStatus.Waiting.class : WorkloadStatus.Terminated.class);
    }

    @ParameterizedTest
    @CsvSource({"768,3", "3:0,3", "9,137", "0:9,137", "0,0"})
    void reads_the_exit_status_in_the_old_and_the_new_format(String text, int status) {
        assertThat(SlurmJobRow.exitStatus(text)).isEqualTo(status);
    }

    private TrackedSlurmJob submit(String user) throws Exception {
        TestSlurmJob job = new TestSlurmJob(user, "");
        slurm.runAs(
                job.user,
                new SlurmCommand.Submit(names.of(job.id), SlurmOptions.allocation(job.app, Purpose.INTERACTIVE), ""));
        TrackedSlurmJob tracked = new TrackedSlurmJob(job.id, job.user, clock.instant(), settings);
        tracked.onAccepted(clock.instant());
        monitor.add(tracked);
        return tracked;
    }

    /// Advances the clock, and returns the second of each command.
    private List<Integer> callsWithin(int seconds) throws Exception {
        List<Integer> calls = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            slurm.commands.clear();
            monitor.pollIfDue();
            calls.addAll(Collections.nCopies(slurm.commands.size(), second));
            clock.advance(Duration.ofSeconds(1));
        }
        return calls;
    }
}
