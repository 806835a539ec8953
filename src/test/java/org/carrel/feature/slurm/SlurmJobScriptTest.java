package org.carrel.feature.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.app.Container;
import org.carrel.domain.session.Job;
import org.carrel.support.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs job scripts in a real bash. Small scripts replace `carrel inside` and the commands of a compute node.
class SlurmJobScriptTest {
    @TempDir
    Path home;

    private Path directory;

    @BeforeEach
    void installCommands() throws Exception {
        directory = home.resolve("session");
        install("carrel", "shift 7; exec \"$@\"");
        install("scontrol", "printf %s \"${3#Comment=}\" >\"$HOME/comment\"");
    }

    @Test
    void files_and_variables_arrive_unchanged_in_a_private_directory_that_is_deleted() throws Exception {
        String text = "a'b\"c\\n $(id) `id` %s \u00e9\r\n#SBATCH -x\n\n";
        TestSlurmJob job = new TestSlurmJob("user1", "")
                .running(
                        "cp session/note file; printf %s \"$TEXT\" >variable; stat -c %a session >mode; env >env; exit 3");
        job.files = Map.of("note", text);
        job.environment = Map.of("TEXT", text);
        assertThat(start(job).waitFor()).isEqualTo(3);
        assertThat(List.of(read("file"), read("variable"), read("mode"))).containsExactly(text, text, "700\n");
        assertThat(read("env")).doesNotContain(job.secret, "SLURM_EXPORT_ENV", "SLURM_GET_USER_ENV");
        assertThat(read("job")).doesNotContain("\r");
        assertThat(directory).doesNotExist();
    }

    @Test
    void the_app_does_not_ignore_interrupts() throws Exception {
        assertThat(start(new TestSlurmJob("user1", "").running("kill -INT $$")).waitFor())
                .isEqualTo(130);
    }

    @Test
    void a_canceled_job_lets_the_app_finish_and_then_deletes_its_directory() throws Exception {
        Process job = start(new TestSlurmJob("user1", "")
                .running("trap 'ls session >saved; exit' TERM; touch ready; for i in $(seq 600); do sleep 0.05; done"));
        Await.until("the app runs", () -> Files.exists(home.resolve("ready")));
        job.destroy();
        assertThat(job.waitFor()).isEqualTo(143);
        assertThat(read("saved")).contains("tmp");
        assertThat(directory).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mkdir", "rm"})
    void a_job_that_is_canceled_while_it_creates_or_deletes_its_directory_leaves_nothing(String command)
            throws Exception {
        install(
                command,
                "until [ -s ~/pid ]; do sleep 0.01; done; kill $(cat ~/pid) $$; exec /bin/" + command + " \"$@\"");
        Process job = start(new TestSlurmJob("user1", "").running("true"));
        Files.writeString(home.resolve("pid"), Long.toString(job.pid()));
        job.waitFor();
        assertThat(directory).doesNotExist();
    }

    @Test
    void a_users_job_keeps_its_undelivered_output_even_if_it_is_canceled() throws Exception {
        TestSlurmJob job =
                new TestSlurmJob("user1", "").running("echo result >session/.undelivered; touch ready; exec sleep 60");
        job.purpose = new Job(List.of("fit"), "", Job.DEFAULT_TIME_LIMIT);
        Process script = start(job);
        Await.until("the job runs", () -> Files.exists(home.resolve("ready")));
        script.destroy();
        script.waitFor();
        assertThat(read("carrel-job-" + job.id + ".log")).isEqualTo("result\n");
    }

    @Test
    void an_existing_directory_is_neither_used_nor_deleted() throws Exception {
        Files.createDirectory(directory);
        assertThat(failure(new TestSlurmJob("user1", ""))).endsWith("temporary files on the compute node; File exists");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void explains_an_unknown_module() throws Exception {
        install("module", "echo 'ERROR: Unable to locate a modulefile' >&2; exit 1");
        assertThat(failure(new TestSlurmJob("user1", "modules=R/9")))
                .endsWith("could not be loaded; R/9: ERROR: Unable to locate a modulefile");
        assertThat(directory).doesNotExist();
    }

    @Test
    void explains_a_missing_carrel() throws Exception {
        Files.delete(home.resolve("carrel"));
        assertThat(failure(new TestSlurmJob("user1", ""))).contains("Carrel could not run", "No such file");
    }

    @Test
    void an_app_with_a_port_does_not_run_without_a_private_network() throws Exception {
        install("unshare", "echo 'unshare: unshare failed: Operation not permitted' >&2; exit 1");
        TestSlurmJob job = new TestSlurmJob("user1", "");
        job.port = OptionalInt.of(8000);
        assertThat(failure(job)).contains("private network", "not permitted");
    }

    @Test
    void apptainer_gets_the_image_the_volumes_and_the_gpus() throws Exception {
        install("apptainer", "printf '%s\\n' \"$@\" >\"$HOME/arguments\"");
        TestSlurmJob job = new TestSlurmJob("user1", "gpus=1");
        job.container = Optional.of(new Container(
                "lab/r:4",
                Container.Pull.MISSING,
                3838,
                Optional.empty(),
                List.of(Container.Volume.of("/data/{user}:/data:ro")),
                Map.of()));
        assertThat(start(job).waitFor()).isZero();
        assertThat(read("arguments").lines())
                .containsSubsequence("exec", "--nv", "--bind=/data/user1:/data:ro", "docker://lab/r:4", "/bin/sh");
    }

    private String failure(TestSlurmJob job) throws Exception {
        return SlurmJobSetupFailure.explain(start(job.running("true")).waitFor(), read("comment"))
                .orElseThrow()
                .text();
    }

    private Process start(TestSlurmJob job) throws Exception {
        Path script = Files.writeString(
                home.resolve("job"), SlurmJobScript.of(job.submission(directory.toString()), home + "/carrel"));
        return new ProcessBuilder(
                        "env",
                        "-i",
                        "--default-signal=INT",
                        "HOME=" + home,
                        "PATH=" + home + ":/usr/bin:/bin",
                        "SLURM_EXPORT_ENV=NONE",
                        "SLURM_GET_USER_ENV=1",
                        "bash",
                        script.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private void install(String name, String script) throws Exception {
        Files.setPosixFilePermissions(
                Files.writeString(home.resolve(name), "#!/bin/sh\n" + script + "\n"),
                PosixFilePermissions.fromString("rwx------"));
    }

    private String read(String name) throws Exception {
        return Files.readString(home.resolve(name));
    }
}
