package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.json.Json;
import org.carrel.support.ClientCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `carrel run` against a server with scripted responses. The scenario `jobs-page` uses a real server.
class RunCommandTest {
    private static final String LOST = "no response";
    private static final String RUNNING = "{\"id\": \"j\", \"state\": \"ready\", \"job\": {\"timeLimitSeconds\": 60}}";
    private static final String WAITING =
            "{\"type\": \"urn:carrel:in-line\", \"title\": \"busy\", \"status\": 503, \"ticket\": \"t\"}";
    private static final String STOPPED = RUNNING.replace("ready", "ended\", \"reason\": \"stopped by root");

    private final Queue<String> responses = new ConcurrentLinkedQueue<>();
    private final List<JsonNode> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", exchange -> {
            if (exchange.getRequestMethod().equals("POST"))
                requests.add(Json.readTree(exchange.getRequestBody().readAllBytes()));
            String response = responses.remove();
            if (response.equals(LOST)) throw new IOException(LOST);
            boolean isWaiting = response.contains("ticket");
            if (isWaiting) exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
            exchange.sendResponseHeaders(isWaiting ? 503 : 200, 0);
            exchange.getResponseBody().write(response.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void a_moving_home_is_reported_once_regardless_of_its_progress() throws Exception {
        String moving = WAITING.replace("in-line\"", "moving-home\", \"detail\": \"PERCENT done\"");
        responses.addAll(List.of(moving.replace("PERCENT", "10"), moving.replace("PERCENT", "60"), RUNNING));
        assertThat(run("lab -- true").assertExit(0).errors()).containsOnlyOnce("Waiting: ");
    }

    @Test
    void repeats_a_lost_request_with_the_same_ticket_and_the_unchanged_command() throws Exception {
        responses.addAll(List.of(LOST, RUNNING));
        assertThat(run("lab -- curl @pom.xml --help -- ${HOME}").assertExit(0).output())
                .isEqualTo("j\n");
        assertThat(requests).map(it -> it.path("first").asBoolean()).containsExactly(true, false);
        assertThat(requests.getLast().required("ticket"))
                .isEqualTo(requests.getFirst().required("ticket"));
        assertThat(requests.getLast().path("command"))
                .map(JsonNode::asText)
                .containsExactly("curl", "@pom.xml", "--help", "--", "${HOME}");
    }

    @Test
    void stops_repeating_a_ticket_before_the_cluster_can_forget_it() throws Exception {
        responses.addAll(List.of(LOST, WAITING.replace("in-line", "holder-silent"), RUNNING));
        assertThat(run("--queue lab -- fit")
                        .assertExit(ExitCode.UNAVAILABLE.code())
                        .errors())
                .contains("whether the job has started");
        assertThat(requests).hasSize(2);
    }

    @Test
    void a_ticket_does_not_expire_in_the_queue() throws Exception {
        responses.addAll(List.of(WAITING, WAITING, RUNNING));
        run("--queue lab -- fit").assertExit(0);
    }

    @Test
    void prints_the_output_once_across_an_outage_and_exits_with_the_status() throws Exception {
        responses.addAll(List.of(
                RUNNING,
                RUNNING,
                "one\ntw\n",
                LOST,
                STOPPED.replace("60", "60, \"exitStatus\": 42"),
                "one\ntwo\n\nfour\n"));
        assertThat(run("--wait lab -- fit").assertExit(42).output()).isEqualTo("one\ntwo\n\nfour\n");
    }

    @Test
    void names_a_duplicate_of_the_job() throws Exception {
        responses.addAll(List.of(RUNNING, STOPPED.replace("60", "60, \"duplicates\": [\"k\"]"), ""));
        assertThat(run("--wait lab -- fit").assertExit(1).errors()).contains("also started job k.");
    }

    @Test
    void a_job_without_an_exit_status_is_a_failure() throws Exception {
        responses.addAll(List.of(RUNNING, STOPPED, ""));
        assertThat(run("--wait lab -- fit").assertExit(1).errors()).contains("stopped by root");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"lab", "lab --", "lab fit --wait", "lab fit -- x", "-- fit x", "--time-limit soon lab -- fit"})
    void invalid_arguments_start_nothing(String arguments) throws Exception {
        run(arguments).assertExit(2);
        assertThat(requests).isEmpty();
    }

    /// Each submission takes three minutes on the command's clock.
    private ClientCommand run(String arguments) {
        return new ClientCommand(
                () -> Instant.EPOCH.plusSeconds(180L * requests.size()),
                "http://127.0.0.1:" + server.getAddress().getPort(),
                "token",
                ("run " + arguments).split(" "));
    }
}
