package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// The scenario `api-processes`: follows the processes of one Flask API on two nodes from the first call to deletion.
@LongScenario("api-processes")
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
class ApiProcessesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String APP = """
        import os
        import flask

        if os.environ["WORD"] == "broken":
            raise SystemExit("no such database")
        app = flask.Flask(__name__)

        @app.route("/<name>", methods=["POST"])
        def answer(name):
            if name == "crash":
                os._exit(3)
            return str(os.getuid()) if name == "uid" else os.environ[name]
        """;

    private RunningCarrel one;
    private RunningCarrel two;
    private PublishClient ben;
    private String guid;

    @Test
    void processes_follow_calls_settings_and_failures() throws Exception {
        try (LocalCluster cluster = new LocalCluster(
                "127.0.176.",
                2,
                _ -> "",
                "publishing: {users: [ben], memory: 200M, pypi: /var/empty, api-idle: 8s}\n")) {
            one = cluster.nodes().getFirst();
            two = cluster.nodes().getLast();
            ben = PublishClient.of(one, "ben");
            guid = ben.create("words");
            try {
                startOnDemandAndStopWhenQuiet();
                keepMinimum();
                replaceAfterChangedVariable();
                replaceAfterCrash();
                leaveDrainedNode();
                surviveRestarts();
                explainFailedStart();
            } catch (AssertionError failure) {
                throw new AssertionError(status() + RunningCarrel.recentOutput(), failure);
            } finally {
                ben.call("DELETE", "/v1/content/" + guid, Map.of());
            }
            Await.until(
                    "deletion stops all processes",
                    TIMEOUT,
                    () -> one.get("admin", "/api/v1/sessions?all=true")
                            .required("items")
                            .valueStream()
                            .allMatch(it -> it.get("state").asText().equals("ended")));
        }
    }

    private void startOnDemandAndStopWhenQuiet() throws Exception {
        ben.setVariables(guid, Map.of("WORD", "first"));
        assertThat(ben.publish(guid, Map.of("manifest.json", PublishClient.manifest("python-api"), "app.py", APP))
                        .error())
                .isEmpty();
        assertThat(running("id")).isEmpty();
        assertThat(call("WORD")).isEqualTo("first");
        Await.until("the quiet API stops", TIMEOUT, () -> running("id").isEmpty());
    }

    private void keepMinimum() throws Exception {
        assertThat(one.command("published", "processes", "words", "--min", "3").output())
                .contains("Minimum: 3");
        awaitThreeReady();
        assertThat(running("node")).contains("n1", "n2");
        assertThat(List.of(call("uid"), call("uid"), call("uid")))
                .doesNotHaveDuplicates()
                .doesNotContain("0");
    }

    private void replaceAfterChangedVariable() throws Exception {
        ben.setVariables(guid, Map.of("WORD", "second"));
        Await.until("only new processes remain", TIMEOUT, () -> call("WORD").equals("second") && hasThreeReady());
    }

    private void replaceAfterCrash() throws Exception {
        assertThat(send("crash").statusCode()).isEqualTo(502);
        Await.until(
                "the crash is reported",
                TIMEOUT,
                () -> call("WORD").equals("second")
                        && status().path("problem").asText().contains("status 3"));
        awaitThreeReady();
    }

    private void surviveRestarts() throws Exception {
        List<String> before = running("id");
        one.kill9();
        two.kill9();
        two.startAgain();
        one.startAgain();
        Await.until(
                "the cluster has formed again",
                TIMEOUT,
                () -> "draining".equals(one.nodeStates().get("n2")));
        Await.until(
                "the same processes serve",
                TIMEOUT,
                () -> call("WORD").equals("second") && running("id").equals(before));
    }

    private void leaveDrainedNode() throws Exception {
        HttpResponse<String> drained = one.send("admin", "POST", "/api/v1/nodes/n2/drain", "");
        assertThat(drained.statusCode()).as(drained.body()).isEqualTo(200);
        Await.until(
                "all processes are on n1",
                TIMEOUT,
                () -> call("WORD").equals("second") && running("node").equals(List.of("n1", "n1", "n1")));
    }

    private void explainFailedStart() throws Exception {
        ben.setVariables(guid, Map.of("WORD", "broken"));
        Await.until(
                "a start fails",
                TIMEOUT,
                () -> call("WORD").equals("second")
                        && status().path("problem").asText().contains("status 1"));
        String log = "/api/v1/sessions/" + running("id").getFirst() + "/logs";
        assertThat(one.send("ada", "GET", log, "").statusCode()).isEqualTo(404);
        try (Playwright playwright = Chromium.playwright()) {
            Page page = Chromium.launchShell(playwright).newPage();
            page.navigate(one.portal() + "/published/" + guid);
            page.fill("input[name=user]", "ben");
            page.fill("input[name=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            Tables.act(
                    page.locator("[aria-labelledby=processes] tr:has-text('Failed')")
                            .first(),
                    "Log");
            assertThat(page.locator("dialog .log")).containsText("no such database");
            page.keyboard().press("Escape");
            PublishedPageTest.assertUsable(page, "processes");

            PublishedPageTest.press(page, "Edit: Processes");
            PublishedPageTest.reauthenticate(page);
            page.fill("#processes-min", "1");
            PublishedPageTest.assertUsable(page, "process-range");
            page.press("#processes-min", "Enter");
            assertThat(page.locator("section[aria-labelledby=processes]")).containsText("at least 1, at most 3");
        }
    }

    private HttpResponse<String> send(String name) throws Exception {
        return ben.send("POST", "/content/words/" + name, BodyPublishers.noBody());
    }

    private String call(String name) throws Exception {
        HttpResponse<String> response = send(name);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private JsonNode status() throws Exception {
        return one.get("ben", "/api/v1/published/words/processes");
    }

    private List<String> running(String field) throws Exception {
        return status().required("processes")
                .valueStream()
                .filter(it -> !it.get("state").asText().matches("ended|failed"))
                .map(it -> it.get(field).asText())
                .toList();
    }

    private boolean hasThreeReady() throws Exception {
        return running("state").equals(List.of("ready", "ready", "ready"));
    }

    private void awaitThreeReady() throws Exception {
        Await.until("three processes are ready", TIMEOUT, this::hasThreeReady);
    }
}
