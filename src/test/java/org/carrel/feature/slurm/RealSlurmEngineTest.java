package org.carrel.feature.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.app.Container;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.engine.EngineChoices;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.launch.root.SlurmStarter;
import org.carrel.support.Await;
import org.carrel.support.engines.SlurmCluster;
import org.carrel.support.engines.TestImage;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the Slurm contract against a real Slurm, and tests what jobs do on its compute nodes.
@LongScenario("slurm-contract")
@Timeout(240)
class RealSlurmEngineTest extends SlurmContract {
    private static final Path CONFIGURATION = Path.of("/etc/slurm/slurm.conf");
    private static SlurmCluster cluster;
    private static SlurmStarter starter;
    private static String original;
    private static String configuration;
    private static Path program;
    private boolean isMemoryUnset;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = SlurmCluster.get();
        starter = new SlurmStarter(directory, TestSlurmJob.ACCOUNTS);
        program = cluster.installCarrel();
        original = Files.readString(CONFIGURATION);
        // Shorter delays change none of Slurm's answers.
        configuration =
                original + "MessageTimeout=3\nSchedulerParameters=bf_interval=2,sched_interval=2,batch_sched_delay=0\n";
        configure(configuration);
    }

    @AfterAll
    static void stop() throws Exception {
        starter.close();
        configure(original);
    }

    private static void configure(String text) throws Exception {
        if (Files.readString(CONFIGURATION).equals(text)) return;
        Files.writeString(CONFIGURATION, text);
        cluster.run("scontrol", "reconfigure");
    }

    @Override
    protected void closeMore() throws Exception {
        for (String user : SlurmCluster.USERS) cluster.run("scancel", "--user=" + user);
        Await.until(
                "the queue is empty",
                timeout(),
                () -> cluster.run("squeue", "--noheader").isEmpty());
        if (isMemoryUnset) restartWith(configuration);
        else configure(configuration);
    }

    @Override
    SlurmRunner slurm() {
        return starter;
    }

    @Override
    SlurmSettings settings() {
        return new SlurmSettings(
                program.toString(), "/tmp", Duration.ofSeconds(1), Duration.ofMillis(300), Duration.ofDays(1));
    }

    @Override
    protected Duration timeout() {
        return Duration.ofSeconds(75);
    }

    @Override
    long activeJobs(SessionId id) throws Exception {
        return cluster.run("squeue", "--format=%j")
                .lines()
                .filter(name -> name.contains(id.value()))
                .count();
    }

    @Override
    void setPaused(boolean isPaused) throws Exception {
        if (isPaused) cluster.controller().pause();
        else cluster.controller().resume();
    }

    @Override
    void unsetMemory() throws Exception {
        isMemoryUnset = true;
        restartWith(configuration.replaceAll(" RealMemory=\\d+|DefMemPerCPU=\\d+|_Memory|TaskPlugin=.*", ""));
    }

    /// Slurm reads its plugins and the sizes of its nodes only when it starts.
    private void restartWith(String text) throws Exception {
        cluster.controller().stop();
        Files.writeString(CONFIGURATION, text);
        for (String node : List.of("c1", "c2")) cluster.daemon("slurmd-" + node).restart();
        cluster.controller().start();
        Await.until(
                "the nodes are idle",
                timeout(),
                () -> cluster.run("sinfo", "--noheader", "--format=%t").strip().equals("idle"));
    }

    @Override
    void hideJobs() throws Exception {
        configure(configuration + "PrivateData=jobs,accounts,users,usage\n");
    }

    @Override
    protected void stopScheduler() throws Exception {
        cluster.controller().stop();
    }

    @Override
    protected void startScheduler() throws Exception {
        cluster.controller().start();
    }

    @Override
    protected void cancel(SessionId id) throws Exception {
        cluster.run("scancel", "--name=" + names.of(id));
    }

    @Test
    void the_double_describes_the_cluster_as_slurm_does() throws Exception {
        UserId user = new UserId("user1");
        assertThat(SlurmPolicy.read(query -> new FakeSlurm().runAs(user, query).textOrThrow()))
                .isEqualTo(SlurmPolicy.read(query -> starter.runAs(user, query).textOrThrow()));
    }

    @Test
    void reports_a_lack_of_time_or_memory_and_leaves_no_files() throws Exception {
        SessionId late = submit(new TestSlurmJob("user1", "hours=0.5").running("trap '' TERM; exec sleep 900"));
        SessionId large = submit(new TestSlurmJob("user1", "").running("exec tail /dev/zero"));
        SessionId child = submit(new TestSlurmJob("user1", "").running("tail /dev/zero; true"));
        SessionId module = submit(new TestSlurmJob("user1", "modules=missing/1.0"));
        awaitAlive(late);
        cluster.run("scontrol", "update", "JobId=" + field(late, "%i"), "TimeLimit=60");
        Await.until(
                "the extension",
                () -> engine.timeLimit(late).filter(SlurmContract::isInAnHour).isPresent());
        assertThat(awaitEnd(large)).isEqualTo(terminated(Cause.MEMORY));
        assertThat(awaitEnd(child)).isEqualTo(terminated(Cause.MEMORY));
        assertThat(awaitEnd(module).toString()).contains("module could not be loaded; missing/1.0", "Unable to locate");

        cluster.run("scontrol", "update", "JobId=" + field(late, "%i"), "EndTime=now+3");
        assertThat(awaitEnd(late)).isEqualTo(terminated(Cause.TIME_LIMIT));
        for (SessionId id : List.of(late, large, child, module))
            assertThat(cluster.on(field(id, "%N"), "find", "/tmp", "-path", engine.directory(id)))
                    .isEmpty();
        for (SessionId id : List.of(late, large)) {
            var history = new SlurmCommand.History(names.of(id), 2);
            Await.until(
                    "sacct agrees",
                    () -> SlurmJobStates.endInHistory(starter.runAs(new UserId("user1"), history)
                                    .textOrThrow()
                                    .strip())
                            .equals(engine.status(id)));
        }
    }

    @Test
    void a_job_on_a_failed_node_is_not_run_again() throws Exception {
        SessionId id = submit(new TestSlurmJob("user1", "partition=long"));
        awaitAlive(id);
        cluster.run("scontrol", "update", "NodeName=c2", "State=down", "Reason=test");
        // Otherwise the node would return to service by itself.
        cluster.run("scontrol", "update", "NodeName=c2", "State=drain", "Reason=test");
        try {
            assertThat(awaitEnd(id)).isEqualTo(terminated(Cause.NODE_LOST));
            awaitReason(submit(new TestSlurmJob("user1", "partition=long")), "unavailable or reserved");
        } finally {
            cluster.run("scontrol", "update", "NodeName=c2", "State=resume");
            cluster.daemon("slurmd-c2").restart();
        }
    }

    @Test
    void explains_a_job_that_slurm_could_not_launch() throws Exception {
        SessionId id = submit(new TestSlurmJob("user1", "partition=closed"));
        cluster.run("scontrol", "update", "JobId=" + field(id, "%i"), "StdOut=/nowhere/log", "Partition=short");
        assertThat(awaitEnd(id)).isEqualTo(SlurmJobStates.cannotStart(SlurmMessages.LAUNCH_FAILED));
    }

    @Test
    void a_killed_script_is_not_a_failed_launch() throws Exception {
        Path profile = Files.writeString(
                cluster.home("user3").resolve(".bash_profile"), "[[ $0 != *slurm_script ]] || kill -KILL $$\n");
        try {
            SessionId id = submit(new TestSlurmJob("user3", ""));
            assertThat(awaitEnd(id)).isEqualTo(new WorkloadStatus.Exited(137));
            assertThat(field(id, "%r")).matches("JobLaunchFailure|RaisedSignal.*");
        } finally {
            Files.delete(profile);
        }
    }

    @Test
    void explains_a_compute_node_without_java() throws Exception {
        Path profile =
                Files.writeString(cluster.home("user3").resolve(".bash_profile"), "export CARREL_JAVA_HOME=/nowhere\n");
        try {
            assertThat(awaitEnd(submit(new TestSlurmJob("user3", ""))).toString())
                    .contains("Carrel could not run on the compute node", "JDK 25");
        } finally {
            Files.delete(profile);
        }
    }

    @Test
    void a_job_has_its_modules_and_gpus_even_in_srun_and_leaves_the_home_alone() throws Exception {
        String home = cluster.home("user2").toString();
        String before = cluster.run("find", home, "-printf", "%p %T@\n");
        TestSlurmJob job = new TestSlurmJob("user2", "modules=greeting gpus=2")
                .running("srun sh -c 'echo $(id -un) $GREETING $CUDA_VISIBLE_DEVICES $PWD'");
        assertThat(report(job)).isEqualTo("user2 hello 0,1 " + home);
        assertThat(cluster.run("find", home, "-printf", "%p %T@\n")).isEqualTo(before);
    }

    @Test
    void an_image_has_a_private_tmp_and_a_private_port_and_the_secret_stays_private() throws Exception {
        TestSlurmJob job = new TestSlurmJob("user1", "partition=long")
                .running("httpd -p 8000 -h /srv/www; touch /tmp/own; echo $(id -un) \"$TEXT\" $(ls /tmp | wc -l)");
        job.container = Optional.of(new Container(TestImage.TINY.directory().toString()));
        job.environment = Map.of("TEXT", "$(id) 'a'");
        job.port = OptionalInt.of(8000);
        assertThat(report(job)).isEqualTo("user1 $(id) 'a' 2");

        String socket = "curl -sS --unix-socket " + engine.directory(job.id) + "/run/s http://localhost/";
        assertThat(onComputeNode("user1", socket)).contains("tiny app");
        assertThat(onComputeNode("user2", socket)).contains("curl: (7)");
        assertThat(onComputeNode("user2", "curl -sS http://127.0.0.1:8000/")).contains("curl: (7)");
        assertThat(onComputeNode("user1", "ls /tmp/own")).contains("No such file");
        String script = "scontrol write batch_script " + field(job.id, "%i") + " -";
        assertThat(onComputeNode("user1", script)).contains(job.secret);
        assertThat(onComputeNode("user2", script + "; scontrol show job")).doesNotContain(job.secret);
        assertThat(cluster.on("c2", "ps", "eww", "-u", "user1"))
                .contains("InsideMain", "SLURM_JOB_ID")
                .doesNotContain(job.secret);
    }

    @Test
    void the_starter_takes_no_options_from_a_script_and_does_not_act_as_slurm() throws Exception {
        TestSlurmJob job = new TestSlurmJob("user1", "partition=closed");
        var submit = new SlurmCommand.Submit(
                names.of(job.id),
                SlurmOptions.allocation(job.app, Purpose.INTERACTIVE),
                "#SBATCH --account=course\n#PBS -A course\ntrue\n");
        starter.runAs(job.user, submit).textOrThrow();
        assertThat(field(job.id, "%u %a")).isEqualTo("user1 lab");
        assertThatThrownBy(() -> starter.runAs(new UserId("slurm"), submit)).hasMessageContaining("service account");
    }

    @Test
    void a_partition_of_another_group_is_refused_but_a_hidden_one_is_usable() throws Exception {
        configure(configuration
                + "PartitionName=own Nodes=c1 AllowGroups=user1\nPartitionName=hidden Nodes=c1 Hidden=YES\n");
        TestSlurmJob other = new TestSlurmJob("user2", "partition=own");
        assertThat(((EngineChoices) engine).refusal(other.user, other.app)).contains(SlurmMessages.NO_PARTITION);
        for (String partition : List.of("own", "hidden"))
            awaitAlive(submit(new TestSlurmJob("user1", "partition=" + partition)));
    }

    @Test
    void the_controller_gets_one_request_for_all_jobs() throws Exception {
        List<TestSlurmJob> jobs = SlurmCluster.USERS.stream()
                .map(user -> new TestSlurmJob(user, "partition=closed"))
                .toList();
        QueueMonitor monitor = new QueueMonitor(settings(), names, starter, InstantSource.system());
        for (TestSlurmJob job : jobs)
            monitor.add(new TrackedSlurmJob(submit(job), job.user, Instant.now(), settings()));
        engine.close();
        cluster.run("sdiag", "--reset");
        monitor.pollIfDue();
        assertThat(cluster.run("sdiag").lines().filter(line -> line.contains("REQUEST_JOB")))
                .singleElement()
                .asString()
                .contains("count:1 ");
        assertThat(jobs)
                .allMatch(job ->
                        monitor.job(job.id).flatMap(TrackedSlurmJob::status).isPresent());
    }

    /// Returns the output of a job on c2, and leaves the job running.
    private String report(TestSlurmJob job) throws Exception {
        submit(job.running("(" + job.script + ") >$TMPDIR/part 2>&1; mv $TMPDIR/part $TMPDIR/report; exec sleep 900"));
        String file = engine.directory(job.id) + "/tmp/report";
        Await.until("the job's output", timeout(), () -> {
            awaitAlive(job.id);
            return !cluster.on("c2", "sh", "-c", "ls " + file + " || true").isEmpty();
        });
        return cluster.on("c2", "cat", file);
    }

    private static String onComputeNode(String user, String script) throws Exception {
        return cluster.runAs(user, "srun", "--nodelist=c2", "sh", "-c", "(" + script + ") 2>&1; true");
    }

    private String field(SessionId id, String format) throws Exception {
        return cluster.run("squeue", "--noheader", "--states=all", "--name=" + names.of(id), "--format=" + format);
    }
}
