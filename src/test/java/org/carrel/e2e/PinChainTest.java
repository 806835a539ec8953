package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.Rsconnect.succeeded;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `pin-chain`: published items share models through pins on three nodes, with the real pins and vetiver
/// packages. No item has a variable. The model number N predicts N.
@LongScenario("pin-chain")
@Needs(Needs.Thing.HAPROXY)
class PinChainTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    /// The deployment writes one model. The first run writes 15 more, and later runs write none.
    private static final String REPORT = """
        ---
        title: Training
        output: {html_document: {self_contained: false, mathjax: null, theme: null, highlight: null}}
        ---
        ```{r}
        library(pins)
        library(vetiver)
        board <- board_connect()
        numbers <- if (!pin_exists(board, "ada/model")) 1 else if (pin_meta(board, "ada/model")$user$n == 1) 2:16
        for (n in numbers) {
          fit <- lm(y ~ x, data.frame(x = c(1, 2, 3), y = n))
          vetiver_pin_write(board, vetiver_model(fit, "ada/model", metadata = list(n = n)))
        }
        ```
        """;
    private static final String SHINY_APP = """
        board <- pins::board_connect()
        ui <- function(request) {
          model <- vetiver::vetiver_pin_read(board, "ada/model")
          shiny::p(sprintf("Forecast %.0f.", predict(model, data.frame(x = 1))))
        }
        shiny::shinyApp(ui, function(input, output) {})
        """;
    private static final String PYTHON_TRAINING = """
        import os, pandas, pins, vetiver
        from sklearn.linear_model import LinearRegression
        board = pins.board_connect(allow_pickle_read=True)
        data = pandas.DataFrame({"x": [1.0, 2.0, 3.0]})
        for n in range(2, 17) if board.pin_exists("ada/model") else [1]:
            fit = LinearRegression().fit(data, [n] * 3)
            vetiver.vetiver_pin_write(board, vetiver.VetiverModel(fit, "ada/model", prototype_data=data))
        """;

    @TempDir
    Path directory;

    @AutoClose
    private LocalCluster cluster;

    @AutoClose
    private RoundRobinBalancer balancer;

    private RunningCarrel first;
    private PublishClient ada;
    private PublisherComputer laptop;

    @BeforeEach
    void start() throws Exception {
        // The repositories are empty, so the items use the packages that the scenario installed.
        Files.createFile(
                Files.createDirectories(directory.resolve("src/contrib")).resolve("PACKAGES"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        cluster = new LocalCluster(
                "127.0.254.",
                3,
                _ -> "",
                "publishing: {users: [ada], api-idle: 5s, start-timeout: 5m, cran: %1$s, pypi: %1$s}\n"
                        .formatted(directory));
        balancer = new RoundRobinBalancer(directory, cluster.nodes());
        first = cluster.nodes().getFirst();
        ada = new PublishClient(balancer.portal(), first.tokenOf("ada", "publish"));
        for (RunningCarrel node : cluster.nodes()) ada.at(node);
        laptop = new PublisherComputer(directory.resolve("home"));
        laptop.environment.putAll(Map.of("CONNECT_SERVER", ada.portal(), "CONNECT_API_KEY", ada.key()));
    }

    @Test
    void a_scheduled_report_writes_a_pin_that_a_shiny_app_and_a_vetiver_api_read() throws Exception {
        Rsconnect r = new Rsconnect(
                laptop,
                PublishingClientsTest.client("pins-r", "Rscript"),
                directory.toUri().toString());
        r.connectByKey(ada.portal(), ada.key());
        succeeded(r.run(Rsconnect.deployCode(laptop.write("training", Map.of("index.Rmd", REPORT)), "")
                + Rsconnect.deployCode(laptop.write("forecast", Map.of("app.R", SHINY_APP)), "")
                + "vetiver::vetiver_deploy_rsconnect(pins::board_connect(), 'ada/model', appName = 'scores')"));
        String session =
                first.startAt("n3", "ada", "forecast", "main").get("id").asText();
        assertThat(first.raw("ada", session, "GET", "/", "")).contains("Forecast 1.");

        succeeded(first.command("published", "schedule", "training", "--every", "1"));
        awaitFirstRun();
        // A run that started during the shutdown would outlive the test.
        succeeded(first.command("published", "schedule", "training", "--remove"));
        assertThat(first.raw("ada", session, "GET", "/", "")).contains("Forecast 16.");
        assertThat(predictionOfNewProcess().findValue(".pred")).hasToString("1");
    }

    @Test
    void a_vetiver_api_in_python_starts_after_a_script_wrote_its_pin_15_more_times() throws Exception {
        String manifest = Json.text(Map.of(
                "metadata", Map.of("appmode", "python-script", "entrypoint", "train.py"),
                "python", Map.of("version", "3.12")));
        PublishClient.TaskResult training =
                ada.publish(ada.create("training"), Map.of("manifest.json", manifest, "train.py", PYTHON_TRAINING));
        assertThat(training.error()).as(String.join("\n", training.lines())).isEmpty();
        succeeded(laptop.run(PublishingClientsTest.client("pins-python", "python"), "-c", """
        import os, pins, vetiver
        from rsconnect.api import RSConnectServer
        server = RSConnectServer(os.environ["CONNECT_SERVER"], os.environ["CONNECT_API_KEY"])
        vetiver.deploy_connect(server, pins.board_connect(allow_pickle_read=True), "ada/model", title="scores")
        """));

        succeeded(first.command("published", "run", "training", "--no-wait"));
        awaitFirstRun();
        assertThat(predictionOfNewProcess().at("/predict/0").asDouble()).isEqualTo(1);
    }

    private void awaitFirstRun() throws Exception {
        Await.until(
                "the run ends",
                TIMEOUT,
                () -> show(first, "training/runs").findValues("finished").stream()
                        .anyMatch(JsonNode::isTextual));
        assertThat(show(first, "training/runs").findValues("error")).noneMatch(JsonNode::isTextual);
        for (RunningCarrel node : cluster.nodes())
            assertThat(show(node, "model").get("versions").findValuesAsText("number"))
                    .containsExactly("16", "15", "14", "13", "12", "11", "10", "9", "8", "7", "1");
    }

    private JsonNode predictionOfNewProcess() throws Exception {
        assertThat(show(first, "scores").get("variables")).isEmpty();
        Await.until(
                "the API has no process",
                TIMEOUT,
                () -> show(first, "scores/processes").findValuesAsText("state").stream()
                        .allMatch("ended"::equals));
        HttpRequest request = HttpRequest.newBuilder(URI.create(ada.portal() + "/content/scores/predict"))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .headers("Authorization", "Key " + ada.key(), "Content-Type", "application/json")
                .POST(BodyPublishers.ofString("[{\"x\": 2}]"))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return first.json(response.body());
        }
    }

    private static JsonNode show(RunningCarrel node, String path) throws Exception {
        return node.get("ada", "/api/v1/published/" + path);
    }
}
