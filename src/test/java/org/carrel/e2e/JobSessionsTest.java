package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs jobs as real processes, through the REST API.
@Tag("real")
@Needs(Needs.Thing.JUPYTER)
class JobSessionsTest {
    private static RunningCarrel carrel;

    @BeforeAll
    static void open() throws Exception {
        carrel = RunningCarrel.up("""
                node: {capacity: {starts: 1}}
                apps:
                  lab: {kind: jupyter, env: {COURSE: stats}}
                  brief: {kind: jupyter, max-life: 2h}
                  closed: {kind: jupyter, jobs: false}
                  site: {kind: web, command: [sleep, "{port}"]}
                """);
    }

    @AfterAll
    static void close() throws Exception {
        carrel.close();
    }

    @Test
    void a_job_runs_in_the_home_with_the_editors_variables_and_unchanged_arguments() throws Exception {
        String code = "import os, sys; print(os.getcwd() == os.environ['HOME'], os.environ['COURSE'],"
                + " os.environ['CARREL_PERSONAL_PACKAGES'], *sys.argv[1:], sep='|'); sys.exit(3)";
        RunningJob job = RunningJob.start(
                carrel, Map.of("app", "lab", "command", List.of("python3", "-c", code, "it's $$ {port}", "", "é\n*")));

        assertThat(job.awaitExit()).isEqualTo(3);
        assertThat(job.log()).isEqualTo("True|stats|1|it's $$ {port}||é\n*\n");
    }

    @Test
    void ended_running_and_queued_jobs_survive_a_crash_and_run_once() throws Exception {
        Map<String, ?> oldRequest = Map.of("app", "lab", "ticket", "last-week", "command", List.of("true"));
        String old = RunningJob.start(carrel, oldRequest).id();
        Map<String, ?> request = Map.of(
                "app",
                "lab",
                "ticket",
                "night",
                "command",
                List.of("sh", "-c", "pwd; echo run >>runs; until [ -e go ]; do sleep 0.05; done; exit 7"));
        RunningJob job = RunningJob.start(carrel, request);
        JsonNode running = carrel.awaitState("ada", job.id(), "ready");
        assertThat(running.get("kind").asText()).isEqualTo("job");
        assertThat(running.at("/job/timeLimitSeconds").asInt()).isEqualTo(86_400);
        Path home = Path.of(job.awaitOutput());

        // This app never answers, so it keeps the only start slot.
        String blocker = carrel.json(
                        carrel.requestSession("ada", "{\"app\": \"site\"}").body())
                .get("id")
                .asText();
        RunningJob queued = RunningJob.start(carrel, "lab", "exit 5");
        carrel.awaitState("ada", queued.id(), "reserved");
        Await.until(
                "the history has the old job",
                Duration.ofMinutes(1),
                () -> carrel.get("ada", "/api/v1/history?jobs=true")
                        .findValuesAsText("id")
                        .contains(old));
        carrel.kill9();
        // A record expires some minutes after its job has ended.
        Files.move(
                carrel.state().resolve("n/agent/journal/" + old), carrel.state().resolve("expired"));
        Files.createFile(home.resolve("go"));
        Await.until(
                "the job has exited",
                Duration.ofMinutes(1),
                () -> !Files.exists(Path.of("/proc/" + running.get("pid") + "/cwd")));
        carrel.startAgain();
        carrel.send("ada", "DELETE", "/api/v1/sessions/" + blocker, "");

        assertThat(job.awaitExit()).isEqualTo(7);
        assertThat(queued.awaitExit()).isEqualTo(5);
        var repeated = carrel.send("ada", "POST", "/api/v1/jobs", Json.text(request));
        assertThat(repeated.statusCode()).isEqualTo(200);
        assertThat(repeated.body()).contains(job.id());
        assertThat(carrel.send("ada", "POST", "/api/v1/jobs", Json.text(oldRequest))
                        .body())
                .contains(old);
        assertThat(home.resolve("runs")).hasContent("run");
        assertThat(carrel.get("ada", "/api/v1/history?jobs=true").findValuesAsText("exitStatus"))
                .contains("7");
    }

    @Test
    void only_editors_that_allow_jobs_run_them() throws Exception {
        assertThat(carrel.get("ada", "/api/v1/apps").findParents("jobs"))
                .extracting(it -> it.get("id").asText())
                .containsExactlyInAnyOrder("lab", "brief");
        for (String app : List.of("closed", "site"))
            assertThat(post("'app': '" + app + "', 'command': ['id']"))
                    .startsWith("409")
                    .contains("no-jobs");
    }

    @Test
    void the_time_limit_never_exceeds_the_maximum_lifetime() throws Exception {
        assertThat(post("'app': 'brief', 'command': ['id'], 'timeLimitSeconds': 7201"))
                .startsWith("400")
                .contains("at most 2 h");
        assertThat(post("'app': 'brief', 'command': ['id']")).contains("\"timeLimitSeconds\":7200");
    }

    @Test
    void invalid_requests_are_refused() throws Exception {
        for (String command : List.of(
                "null",
                "[]",
                "['']",
                "['id', null]",
                "['a\\u0000']",
                "['" + "x".repeat(4097) + "']",
                "['id'], 'timeLimitSeconds': 0",
                "['id'], 'timeLimitSeconds': 604801",
                "['id'], 'ticket': 'a/b'",
                "['id'], 'choices': {'size': 'huge'}"))
            assertThat(post("'app': 'lab', 'command': " + command)).as(command).startsWith("400");
    }

    private static String post(String fields) throws Exception {
        var response = carrel.send("ada", "POST", "/api/v1/jobs", "{" + fields.replace('\'', '"') + "}");
        return response.statusCode() + " " + response.body();
    }
}
