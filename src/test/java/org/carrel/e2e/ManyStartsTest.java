package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests promise 3: capacity and the limit of one session per session key are enforced in one place, regardless of how
/// many requests arrive concurrently.
@Tag("real")
class ManyStartsTest {
    private static final int CAPACITY = 8;
    private static final List<String> USERS = List.of("ada", "ben", "cleo", "dana", "eli", "fay", "gus", "hal");
    private static final String WARM = "_warm.";
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void a_hundred_concurrent_starts_never_exceed_capacity_or_duplicate_a_session_key() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.demo("--sessions", Integer.toString(CAPACITY));
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            addUsers(carrel);
            for (String user : USERS) carrel.token(user);
            RunningCarrel.await(
                    "a warm session, which will have to give way",
                    () -> !live(carrel).isEmpty());
            List<Future<HttpResponse<String>>> asked = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                String user = USERS.get(i % USERS.size());
                // There are 32 session keys, and each is requested about three times.
                String name = "n" + i / USERS.size() % 4;
                asked.add(users.submit(() -> requestSession(carrel, user, name)));
            }
            Map<String, String> idOfKey = new HashMap<>();
            List<String> refusals = new ArrayList<>();
            for (Future<HttpResponse<String>> one : asked) {
                HttpResponse<String> answer = one.get();
                JsonNode body = JSON.readTree(answer.body());
                if (answer.statusCode() == 503) {
                    refusals.add(body.path("detail").asText());
                    assertThat(answer.headers().firstValue("Retry-After")).isPresent();
                    continue;
                }
                assertThat(answer.statusCode()).as(answer.body()).isIn(200, 201);
                String key =
                        body.path("owner").asText() + "/" + body.path("name").asText();
                assertThat(idOfKey.merge(key, body.path("id").asText(), (a, b) -> a.equals(b) ? a : a + " and " + b))
                        .as("sessions of " + key)
                        .doesNotContain(" and ");
                String state = body.path("state").asText();
                assertThat(state).isIn("reserved", "starting", "ready");
                if (state.equals("reserved"))
                    assertThat(body.path("ahead").isInt())
                            .as("its place in line")
                            .isTrue();
            }
            assertThat(refusals)
                    .as("a refusal says why")
                    .isNotEmpty()
                    .allMatch(reason -> isFull(reason) || isUnanswered(reason));
            // A busy node may respond after the request has timed out. The reserved capacity is then released for the
            // next request.
            long calledOff =
                    refusals.stream().filter(ManyStartsTest::isUnanswered).count();
            assertThat(idOfKey.size())
                    .as(() -> "places taken; how each start went:\n" + placements(carrel))
                    .isBetween((int) Math.max(0, CAPACITY - calledOff), CAPACITY);
            for (int taken = idOfKey.size(); taken < CAPACITY; taken++) {
                String name = "late" + taken;
                RunningCarrel.await(
                        "a place that was called off",
                        () -> requestSession(carrel, "ada", name).statusCode() == 201);
            }
            assertThat(requestSession(carrel, "ada", "one-too-many").statusCode())
                    .isEqualTo(503);
            List<JsonNode> live = live(carrel);
            assertThat(live)
                    .as("sessions of users")
                    .filteredOn(session -> !session.path("owner").asText().startsWith(WARM))
                    .hasSize(CAPACITY);
            // An evicted session may still be running, and the session that replaces it waits until it has ended.
            assertThat(live)
                    .as("sessions that run")
                    .filteredOn(session -> !session.path("state").asText().equals("reserved"))
                    .hasSizeLessThanOrEqualTo(CAPACITY);
            for (var session : idOfKey.entrySet())
                carrel.awaitState(session.getKey().split("/")[0], session.getValue(), "ready");
        }
    }

    private static HttpResponse<String> requestSession(RunningCarrel carrel, String user, String name) {
        try {
            return carrel.send(user, "POST", "/api/v1/sessions", "{\"app\":\"hello\",\"name\":\"" + name + "\"}");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<JsonNode> live(RunningCarrel carrel) {
        try {
            List<JsonNode> live = new ArrayList<>();
            for (JsonNode session :
                    carrel.get("admin", "/api/v1/sessions?all=true").path("items"))
                if (!session.path("state").asText().equals("ended")) live.add(session);
            return live;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isFull(String refusal) {
        return refusal.startsWith("no server has free capacity right now");
    }

    private static boolean isUnanswered(String refusal) {
        return refusal.contains("answer");
    }

    private static String placements(RunningCarrel carrel) {
        return carrel.outputText()
                .lines()
                .filter(line -> line.contains("placement finished user="))
                .collect(Collectors.joining("\n"));
    }

    /// Adds six users with ada's password to the users file while Carrel is running.
    private static void addUsers(RunningCarrel carrel) throws Exception {
        Path file;
        try (var all = Files.walk(carrel.state())) {
            file = all.filter(it -> it.getFileName().toString().equals("users"))
                    .findFirst()
                    .orElseThrow();
        }
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        String adas = lines.stream()
                .filter(line -> line.startsWith("ada:"))
                .findFirst()
                .orElseThrow();
        for (String user : USERS.subList(2, USERS.size())) lines.add(user + adas.substring(3));
        Files.write(file, lines);
        RunningCarrel.await("the users are known", () -> carrel.outputText().contains("users=" + lines.size()));
    }
}
