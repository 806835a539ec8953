package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.carrel.base.RandomBytes;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.domain.app.ContentKey;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.PemFiles;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs published content on a node that is only an agent and serves TLS, so that its calls take the longest way.
@Needs({Needs.Thing.ROOT, Needs.Thing.PYTHON})
class ContentCallsCarrelTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /// Calls Carrel, and then lends its variables to the test until the test empties the file.
    private static final String SCRIPT = """
            import os, time, urllib.request
            server, key, shared = (os.environ[name] for name in ("CONNECT_SERVER", "CONNECT_API_KEY", "SHARED"))
            call = urllib.request.Request(server + "/__api__/users/current", headers={"Authorization": "Key " + key})
            print(urllib.request.urlopen(call).read())
            print("variables:", key, os.environ["RSC_REPORT_NAME"], time.strftime("%Z"))
            with open(shared, "w") as file:
                file.write(server + " " + key)
            while os.path.exists(shared) and os.path.getsize(shared):
                time.sleep(0.05)
            """;
    private static final String API = """
            import os
            print("key:", os.environ["CONNECT_API_KEY"], flush=True)
            def app(request, respond):
                respond("200 OK", [])
                fields = os.environ["CONNECT_SERVER"], os.environ["CONNECT_API_KEY"], request.get("HTTP_X_CARREL_USER", "")
                return [" ".join(fields).encode()]
            """;

    private final List<RunningCarrel> nodes = new ArrayList<>();
    private Path directory;
    private Path shared;
    private RunningCarrel gateway;
    private RunningCarrel agent;
    private PublishClient ada;

    @BeforeEach
    void prepare(@TempDir Path temporary) throws Exception {
        directory = Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
        shared = Files.setPosixFilePermissions(
                Files.createFile(directory.resolve("shared")), PosixFilePermissions.fromString("rw-rw-rw-"));
        ClusterKey.create(directory.resolve("key"), new ClusterName("lab"), Instant.now());
    }

    @AfterEach
    void close() throws Exception {
        Files.delete(shared);
        // The first gateway stops all sessions.
        assertAll(nodes.stream().map(node -> () -> {
            if (node != gateway) node.stop();
            node.close();
        }));
    }

    @Test
    void a_render_writes_a_pin_and_a_run_reads_it_with_keys_that_can_do_nothing_else() throws Exception {
        prepareNodes(2);
        for (RunningCarrel node : nodes) node.startAgain(TIMEOUT);
        String task = deployScript();
        PublishClient render = borrowKey();
        String pin = render.create("levels");
        String data = RandomBytes.hex(2 << 20);
        assertThat(render.publish(pin, pin(data)).error()).isEmpty();
        for (PublishClient client : List.of(render, at(gateway, render))) {
            assertThat(get(client, "/content/levels/data.txt").body().equals(data))
                    .isTrue();
            for (String path : List.of("/", "/metrics", "/api/v1/sessions", "/api/v1/files", "/s/aaaaaaaaaaaaaaaa/"))
                assertThat(get(client, path).statusCode()).as(path).isEqualTo(403);
            assertThat(client.send(
                                    "PATCH",
                                    "/__api__/v1/content/" + pin,
                                    BodyPublishers.ofString("{\"access_type\": \"logged_in\"}"))
                            .statusCode())
                    .isEqualTo(403);
        }
        assertThat(afterKeyOnSameConnection(render, "/metrics")).contains("accepts only the key");
        assertThat(ProcessHandle.allProcesses().flatMap(it -> it.info().commandLine().stream()))
                .noneMatch(it -> it.contains(render.key()));
        Files.writeString(shared, "");
        assertThat(String.join("\n", ada.awaitTask(task).lines()))
                .contains("\"username\":\"ada\"", "variables: *** tides");
        awaitStatus(render, 401);

        post("/schedule", "{\"frequency\": \"monthly\", \"day\": 1, \"time\": \"03:00\", \"zone\": \"Asia/Tokyo\"}");
        String id = post("/runs", "{}").get("id").asText();
        PublishClient run = borrowKey();
        assertThat(get(run, "/content/levels/index.html").body()).isEqualTo("preview");
        Files.writeString(shared, "");
        awaitStatus(run, 401);
        Await.until(
                "the run's log shows the zone",
                TIMEOUT,
                () -> get(ada, "/api/v1/published/tides/runs/" + id).body().contains("variables: *** tides JST"));
        assertThat(gateway.outputText()).doesNotContain(ContentKey.PREFIX);
    }

    @Test
    @LongScenario("content-keys")
    void keys_survive_restarts_and_mean_nothing_to_a_gateway_of_0_10_0() throws Exception {
        prepareNodes(3);
        RunningCarrel older = nodes.getLast();
        older.program = List.of(System.getProperty("carrel.from") + "/carrel");
        for (RunningCarrel node : nodes) node.startAgain(TIMEOUT);
        String task = deployScript();
        PublishClient render = borrowKey();
        String pin = render.create("levels");
        Files.writeString(shared, "");
        assertThat(ada.awaitTask(task).error()).isEmpty();
        String model = ada.create("model");
        ada.permit(model, "ben", "owner");
        assertThat(ada.publish(model, Map.of("manifest.json", PublishClient.manifest("python-api"), "app.py", API))
                        .error())
                .isEmpty();
        PublishClient process = client(get(ada, "/content/model/").body());
        post("/runs", "{}");
        PublishClient run = borrowKey();
        assertThat(get(run, "/content/model/").body()).contains(" _content.");
        for (String path : List.of("/__api__/users/current", "/content/model/", "/api/v1/sessions"))
            assertThat(get(at(older, run), path).statusCode()).as(path).isEqualTo(401);

        agent.upgrade();
        gateway.upgrade();
        for (PublishClient key : List.of(process, run)) assertThat(status(key)).isEqualTo(200);
        agent.kill9();
        agent.startAgain(TIMEOUT);
        for (PublishClient key : List.of(process, run)) assertThat(status(key)).isEqualTo(200);
        older.program = List.of();
        older.upgrade();
        assertThat(status(at(older, run))).isEqualTo(200);
        assertThat(at(older, run).publish(pin, pin("first")).error()).isEmpty();
        gateway.kill9();
        assertThat(run.publish(pin, pin("without the first gateway")).error()).isEmpty();
        gateway.startAgain(TIMEOUT);
        awaitCluster();

        String session = gateway.get("admin", "/api/v1/sessions?all=true")
                .get("items")
                .valueStream()
                .filter(it -> it.get("state").asText().equals("ready"))
                .findFirst()
                .orElseThrow()
                .get("id")
                .asText();
        assertThat(gateway.send("admin", "GET", "/api/v1/sessions/" + session + "/logs", "")
                        .body())
                .contains("key: ***");
        ada.permit(model, "ben", "viewer");
        assertThat(status(process)).isEqualTo(401);
        gateway.awaitState("admin", session, "ended");
        assertThat(status(client(get(ada, "/content/model/").body()))).isEqualTo(200);
        ada.call("DELETE", "/v1/content/" + model, Map.of());
        Files.writeString(shared, "");
        awaitStatus(run, 401);
    }

    /// The second node is only an agent, and the others are only gateways.
    private void prepareNodes(int count) throws Exception {
        int port = FreePort.next();
        for (int i = 1; i <= count; i++)
            nodes.add(RunningCarrel.prepared(
                    """
                    node: {name: n%1$d, roles: [%2$s]}
                    cluster: {key: %3$s, address: 127.0.114.%1$d, door: %4$d, peers: ["127.0.114.%5$d:%4$d"], mdns: off}
                    publishing: {users: [ada], memory: 128M, api-idle: 1h}
                    """.formatted(i, i == 2 ? "agent" : "gateway", directory.resolve("key"), port, i % count + 1)));
        gateway = nodes.getFirst();
        agent = nodes.get(1);
        agent.enableTls(PemFiles.make(directory, "localhost"));
    }

    private void awaitCluster() throws Exception {
        for (RunningCarrel node : nodes)
            if (node != agent)
                Await.until(
                        "all nodes are up",
                        TIMEOUT,
                        () -> Collections.frequency(node.nodeStates().values(), "up") == nodes.size());
    }

    private String deployScript() throws Exception {
        awaitCluster();
        ada = PublishClient.of(gateway, "ada");
        String guid = ada.create("tides");
        ada.setVariables(guid, Map.of("SHARED", shared.toString()));
        String task = ada.deploy(
                guid,
                ada.upload(guid, Map.of("manifest.json", PublishClient.manifest("python-script"), "main.py", SCRIPT)),
                true);
        Await.until("the script runs", TIMEOUT, () -> {
            assertThat(ada.get("/v1/tasks/" + task).get("error").asText()).isEmpty();
            return Files.size(shared) > 0;
        });
        return task;
    }

    private PublishClient borrowKey() throws Exception {
        Await.until("the script has called Carrel", TIMEOUT, () -> Files.size(shared) > 0);
        return client(Files.readString(shared));
    }

    private static PublishClient client(String serverAndKey) {
        assertThat(serverAndKey).startsWith("http://127.0.0.1:");
        String[] fields = serverAndKey.split(" ", -1);
        return new PublishClient(fields[0], fields[1]);
    }

    private static PublishClient at(RunningCarrel node, PublishClient client) {
        return new PublishClient(node.portal(), client.key());
    }

    static Map<String, String> pin(String data) {
        return Map.of(
                "manifest.json",
                "{\"metadata\": {\"appmode\": \"static\", \"content_category\": \"pin\"}}",
                "index.html",
                "preview",
                "data.txt",
                data);
    }

    private JsonNode post(String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(gateway.portal() + "/api/v1/published/tides" + path))
                .headers("Authorization", "Bearer " + ada.key(), "Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body))
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isLessThan(300);
            return gateway.json(response.body());
        }
    }

    private String afterKeyOnSameConnection(PublishClient client, String path) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", agent.port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            String requests =
                    "GET /__api__/users/current HTTP/1.1\r\nHost: localhost\r\nAuthorization: Key " + client.key()
                            + "\r\n\r\nGET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static HttpResponse<String> get(PublishClient client, String path) throws Exception {
        return client.send("GET", path, BodyPublishers.noBody());
    }

    private static int status(PublishClient client) throws Exception {
        return get(client, "/__api__/users/current").statusCode();
    }

    private static void awaitStatus(PublishClient client, int status) throws Exception {
        Await.until("the key gets status " + status, TIMEOUT, () -> status(client) == status);
    }
}
