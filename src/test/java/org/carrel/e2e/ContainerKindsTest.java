package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.carrel.support.Await;
import org.carrel.support.Dockerd;
import org.carrel.support.Needs;
import org.carrel.support.engines.TestImage;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Runs Shiny, Jupyter, code-server and the RStudio double under a real Docker Engine, in the engine tests' image.
@Needs({Needs.Thing.DOCKER, Needs.Thing.PERL})
@LongScenario("container-kinds")
class ContainerKindsTest {
    private static final String SETTINGS = """
            node: {docker: {socket: %s}}
            apps:
              counter: {kind: shiny, image: "apps:1", container: {path: /srv/counter}}
              misplaced: {kind: shiny, image: "apps:1", container: {path: /srv/nowhere}}
              notebook: {kind: jupyter, image: "apps:1"}
              rstudio: {kind: rstudio, image: "apps:1"}
              brief: {kind: rstudio, image: "apps:1", idle: 8s}
              code: {kind: vscode, image: "apps:1", memory: 1G, command: [/opt/editor/bin/code-server], container: {volumes: ["%s:/opt/editor:ro"]}}
              no-jupyter: {kind: jupyter, image: "tiny:1"}
              no-rstudio: {kind: rstudio, image: "tiny:1"}
            """;

    private static Dockerd engine;
    private static RunningCarrel carrel;

    @BeforeAll
    static void open() throws Exception {
        engine = Dockerd.open();
        engine.docker(
                "import",
                "--change=ENV PATH=/usr/local/bin:/usr/bin:/bin LANG=C.UTF-8",
                "--change=ENTRYPOINT [\"env\", \"ENTERED=yes\"]",
                "--change=HEALTHCHECK --interval=3s CMD false",
                TestImage.APPS.archive().toString(),
                "apps:1");
        carrel = RunningCarrel.up(SETTINGS.formatted(engine.socket(), System.getProperty("carrel.editor")));
    }

    @AfterAll
    static void close() throws Exception {
        try (Dockerd _ = engine) {
            if (carrel != null) carrel.close();
        }
    }

    @Test
    void shiny_serves_an_app_in_the_image_with_the_link() throws Exception {
        String id = carrel.start("ada", "counter", "default").get("id").asText();
        assertThat(carrel.raw("ada", id, "GET", "/", "")).contains("id=\"add\"", "carrel-link");
    }

    @Test
    void jupyter_runs_code_after_the_entry_point_and_without_the_health_check() throws Exception {
        String id = carrel.start("ada", "notebook", "default").get("id").asText();
        String kernels = "/s/" + id + "/api/kernels";
        String kernel = carrel.json(carrel.raw("ada", id, "POST", kernels, "{}"))
                .path("id")
                .asText();
        try (RawWebSocket channels =
                carrel.webSocket("ada", id, kernels + "/" + kernel + "/channels?session_id=test")) {
            channels.sendText(JupyterTest.executeRequest(
                    "import os; os.environ['ENTERED'], os.getuid() > 0, os.getcwd() == os.environ['HOME'],"
                            + " os.path.isdir('.local/lib'), os.path.isdir('R')"));
            assertThat(channels.await(text -> text.contains("\"execute_result\""))
                            .orElseThrow())
                    .contains("('yes', True, True, True, True)");
        }
        assertThat(engine.docker("inspect", "--format={{json .State}}", "carrel-" + id))
                .doesNotContain("Health");
    }

    @Test
    void a_job_runs_in_the_image_and_keeps_its_status_if_it_ends_while_carrel_is_down() throws Exception {
        assertThat(RunningJob.start(carrel, "rstudio", "Rscript -e 'quit(status = 4)'")
                        .awaitExit())
                .isEqualTo(4);
        RunningJob job =
                RunningJob.start(carrel, "notebook", "pwd; until [ -e go ]; do sleep 0.1; done; echo $ENTERED; exit 7");
        carrel.awaitState("ada", job.id(), "ready");
        Path home = Path.of(job.awaitOutput());

        carrel.kill9();
        Files.createFile(home.resolve("go"));
        engine.docker("wait", "carrel-" + job.id());
        carrel.startAgain();

        assertThat(job.awaitExit()).isEqualTo(7);
        assertThat(job.log()).endsWith("yes\n");
    }

    @Test
    void code_server_serves_the_editor() throws Exception {
        String id = carrel.start("ada", "code", "default").get("id").asText();
        assertThat(carrel.raw("ada", id, "GET", "/?folder=/tmp", "")).contains("vscode-workbench-web-configuration");
    }

    @Test
    void rstudio_survives_a_crash_of_carrel_and_restores_objects_in_the_next_session() throws Exception {
        RStudioSessionClient first = openRStudio("ada", "rstudio");
        first.page().type("x <- \"kept\"");
        carrel.kill9();
        carrel.startAgain();
        assertThat(first.page().value("x")).isEqualTo("kept");
        first.stop();
        assertThat(openRStudio("ada", "rstudio").page().value("x")).isEqualTo("kept");
    }

    @Test
    void rstudio_becomes_idle_only_after_r_has_finished_waiting() throws Exception {
        RStudioSessionClient client = openRStudio("ben", "brief");
        Instant start = Instant.now();
        client.page().type("Sys.sleep(40)");
        Await.until(
                "the idle session is stopped",
                Duration.ofMinutes(3),
                () -> !client.sessionInfo().path("state").asText().equals("ready"));
        assertThat(Instant.now()).isAfter(start.plusSeconds(40));
    }

    private static RStudioSessionClient openRStudio(String user, String app) throws Exception {
        RStudioSessionClient client = RStudioSessionClient.of(carrel, user, carrel.start(user, app, "default"));
        client.page().initialize();
        return client;
    }

    @Test
    void a_failed_session_says_what_the_image_lacks() throws Exception {
        assertThat(failureOf("misplaced")).contains("could not find app.R", "/srv/nowhere");
        assertThat(failureOf("no-jupyter")).contains("could not find jupyter-lab or jupyter-notebook");
        assertThat(failureOf("no-rstudio")).contains("could not find /usr/lib/rstudio-server/bin/rserver");
    }

    private static String failureOf(String app) throws Exception {
        String response =
                carrel.requestSession("admin", "{\"app\":\"" + app + "\"}").body();
        return carrel.awaitState("admin", carrel.json(response).findPath("id").asText(), "ended")
                .toString();
    }
}
