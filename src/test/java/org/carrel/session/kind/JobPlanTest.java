package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Launching;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.SessionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobPlanTest {
    private final KindDriver jupyter = new JupyterDriver();
    private final KindDriver rstudio = new RStudioDriver(new RStudioCookieKeys(), true);
    private Duration timeLimit = Job.DEFAULT_TIME_LIMIT;

    @TempDir
    Path directory;

    @Test
    void a_job_gets_the_python_of_its_jupyter() throws Exception {
        Path python = program("python3");

        assertThat(run(jupyter, program("jupyter-lab") + " --debug", "/", "python3"))
                .isEqualTo("0 " + python);
        assertThat(run(jupyter, python + " -m jupyterlab", "/", "python3")).isEqualTo("0 " + python);
    }

    @Test
    void a_job_gets_the_r_of_its_rstudio() throws Exception {
        Path r = program("R");
        Path config = Files.writeString(directory.resolve("rserver.conf"), "rsession-which-r=" + r + "\n");

        for (String option : List.of("--rsession-which-r=" + r, "--rsession-which-r " + r, "--config-file=" + config))
            assertThat(run(rstudio, "rserver " + option + " --other=1", "/", "R"))
                    .isEqualTo("0 " + r);
    }

    @Test
    void the_editors_wrapper_also_wraps_the_job() throws Exception {
        assertThat(run(new VsCodeDriver(), "env INSIDE=yes code-server --verbose", "/", "printenv", "INSIDE"))
                .isEqualTo("0 yes");
    }

    @Test
    void a_tilde_means_the_home() throws Exception {
        Path thesis = Files.createDirectory(directory.resolve("thesis"));

        assertThat(run(rstudio, "env HOME=" + directory + " rserver", "~/thesis", "pwd"))
                .isEqualTo("0 " + thesis);
    }

    @Test
    void a_missing_program_or_directory_is_named() throws Exception {
        assertThat(run(rstudio, "rserver", "/", "mistyped")).startsWith("127 carrel: the program mistyped");
        assertThat(run(rstudio, "rserver", "/mistyped", "id")).startsWith("126").endsWith("/mistyped");
    }

    @Test
    void the_command_and_its_children_stop_at_the_time_limit_without_carrel() throws Exception {
        timeLimit = Duration.ofSeconds(1);

        // The shell exits only after its child has ended.
        String result = run(rstudio, "rserver", "/", "sh", "-c", "trap : TERM; sleep 30 || exit 7");

        assertThat(result).startsWith("7 ");
        assertThat(JobPlan.reportsTimeLimit(result.lines().toList())).isTrue();
    }

    @Test
    void an_app_that_may_give_no_personal_shell_runs_no_jobs() {
        for (String command : List.of("/opt/sandbox.sh", "/bin/sh /opt/jupyter-lab", "/opt/bin/voila"))
            assertThat(JobPlan.isAllowed(jupyter, app(jupyter, command)))
                    .as(command)
                    .isFalse();
        App withStorage =
                app(rstudio, "rserver").withLaunching(Launching.ORDINARY.with(new Hosting(true, false, false)));
        assertThat(JobPlan.isAllowed(rstudio, withStorage)).isFalse();
    }

    /// Creates a program that prints its own path.
    private Path program(String name) throws Exception {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\necho $0\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file;
    }

    private String run(KindDriver driver, String editor, String workingDirectory, String... command) throws Exception {
        var site = new KindDriver.Site(
                SessionId.of(new byte[10]),
                directory.toString(),
                new Endpoint.Unix("/run/s"),
                "",
                new KindDriver.Secret(""));
        var job = new Job(List.of(command), workingDirectory, timeLimit);
        var plan = JobPlan.of(job, driver, app(driver, editor), site);
        for (var file : plan.files().entrySet()) Files.writeString(directory.resolve(file.getKey()), file.getValue());
        var result = ChildProgram.of(plan.argv()).mergeErrors().run(Duration.ofMinutes(1));
        return result.status() + " " + result.output().strip();
    }

    private static App app(KindDriver driver, String command) {
        return new App(
                new AppId("editor"),
                driver.id(),
                "Editor",
                "",
                Optional.empty(),
                List.of(command.split(" ")),
                Map.of(),
                Resources.NONE,
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
    }
}
