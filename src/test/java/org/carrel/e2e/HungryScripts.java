package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.carrel.support.Await;

/// Publishes R scripts that hold memory until the file `gate` appears.
record HungryScripts(RunningCarrel carrel, Path gate) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Map<String, String> FILES =
            Map.of("manifest.json", PublishClient.manifest("r-script"), "main.R", """
            data <- rep(1, as.numeric(Sys.getenv("MEGABYTES", "0")) * 1e6 / 8)
            message("memory taken")
            while (!file.exists(Sys.getenv("GATE", "/"))) Sys.sleep(0.1)
            """);

    /// A run or a build.
    interface Work {
        String log() throws Exception;

        /// Returns the error, which is empty after a success.
        String awaitEnd() throws Exception;

        default String awaitLog(String pattern) throws Exception {
            Await.until("the log has " + pattern, TIMEOUT, () -> log().matches("(?s).*(" + pattern + ").*"));
            return log();
        }
    }

    /// Only the runs of this script are hungry, not its build.
    void publish(String user, String name, int megabytes) throws Exception {
        PublishClient client = PublishClient.of(carrel, user);
        String guid = client.create(name);
        assertThat(client.publish(guid, FILES).error()).isEmpty();
        client.setVariables(guid, variables(megabytes));
    }

    Work run(String user, String name) throws Exception {
        String runs = "/api/v1/published/" + name + "/runs";
        PublishClient client = PublishClient.of(carrel, user);
        String response = send(client, "POST", runs, "{}");
        assertThat(response).contains("\"id\"");
        String path = runs + "/" + carrel.json(response).path("id").asText();
        return new Work() {
            @Override
            public String log() throws Exception {
                return send(client, "GET", path, "");
            }

            @Override
            public String awaitEnd() throws Exception {
                Await.until("the run ends", TIMEOUT, () -> run().hasNonNull("finished"));
                return run().path("error").asText("");
            }

            private JsonNode run() throws Exception {
                return carrel.json(log()).path("run");
            }
        };
    }

    Work build(String name, int megabytes) throws Exception {
        PublishClient client = PublishClient.of(carrel, "admin");
        String guid = client.create(name);
        client.setVariables(guid, variables(megabytes));
        String task = client.deploy(guid, client.upload(guid, FILES), true);
        return new Work() {
            @Override
            public String log() throws Exception {
                return client.poll(task, 0).toString();
            }

            @Override
            public String awaitEnd() throws Exception {
                return client.awaitTask(task).error();
            }
        };
    }

    void openGate() throws Exception {
        Files.createFile(gate);
    }

    private static String send(PublishClient client, String method, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(client.portal() + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + client.key())
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(body));
        return HTTP.send(request.build(), BodyHandlers.ofString()).body();
    }

    private Map<String, String> variables(int megabytes) {
        return Map.of("MEGABYTES", Integer.toString(megabytes), "GATE", gate.toString());
    }
}
