package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Tests promise 1: a session's process survives every failure except the loss of its machine.
///
/// Use `-Dcarrel.rounds=20 -Dcarrel.sessions=20` for the long run. CI uses a short run.
@Tag("real")
@Needs(Thing.R)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CrashTest {
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 2);
    private static final int SESSIONS = Integer.getInteger("carrel.sessions", 2);
    private static final Pattern GLOBAL = Pattern.compile("\"total\":\"(\\d+)\"");

    private static RunningCarrel carrel;

    @BeforeAll
    static void open() throws Exception {
        carrel = RunningCarrel.demo();
    }

    @AfterAll
    static void close() throws Exception {
        if (carrel != null) carrel.close();
    }

    @Test
    void sessions_serve_their_users_after_every_kill_of_carrel() throws Exception {
        long seed = Long.getLong("carrel.seed", 1);
        Random random = new Random(seed);
        Map<String, Long> pids = new TreeMap<>();
        installLightApp();
        List<JsonNode> sessions = startAll();
        for (JsonNode session : sessions) pids.put(session.get("id").asText(), pidOf(session));
        String counted = sessions.getFirst().get("id").asText(); // The first session belongs to ada.
        for (int round = 1; round <= ROUNDS; round++) {
            assertThat(countOnce(counted))
                    .as("round %d of seed %d", round, seed)
                    .isEqualTo(round);
            killAtARandomStepOfAStart(round, random);
            carrel.startAgain();
            for (var known : pids.entrySet()) {
                JsonNode now = carrel.get("admin", "/api/v1/sessions/" + known.getKey());
                assertThat(now.path("state").asText())
                        .as("session %s, round %d of seed %d: %s", known.getKey(), round, seed, now)
                        .isEqualTo("ready");
                assertThat(pidOf(now)).isEqualTo(known.getValue());
            }
        }
    }

    /// This test runs first, so that the records of the other test do not draw the damage away from its session.
    @Test
    @Order(1)
    void a_flipped_bit_in_any_record_loses_no_session() throws Exception {
        long seed = Long.getLong("carrel.seed", 1);
        Random random = new Random(seed);
        JsonNode session = carrel.start("ada", "counter", "default");
        long pid = pidOf(session);
        carrel.awaitJournaled(session.get("id").asText());
        for (int round = 1; round <= ROUNDS; round++) {
            carrel.kill9();
            List<Path> records;
            try (var files = Files.walk(carrel.state())) {
                records = files.filter(file -> Files.isRegularFile(file)
                                && file.getFileName().toString().startsWith("record"))
                        .toList();
            }
            assertThat(records).isNotEmpty();
            Path victim = records.get(random.nextInt(records.size()));
            byte[] bytes = Files.readAllBytes(victim);
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            Files.write(victim, bytes);
            carrel.startAgain();
            JsonNode now =
                    carrel.get("ada", "/api/v1/sessions/" + session.get("id").asText());
            assertThat(now.path("state").asText())
                    .as("seed %d, %s", seed, victim.getFileName())
                    .isEqualTo("ready");
            assertThat(pidOf(now)).isEqualTo(pid);
        }
    }

    /// Installs the demo's counter app with a low memory limit. The app keeps the default `cpu`, because that
    /// setting is also its scheduling weight relative to the sessions of other tests.
    private static void installLightApp() throws Exception {
        Path app = Files.createDirectory(carrel.apps().resolve("light"));
        Files.writeString(app.resolve("carrel.yaml"), "memory: 128 MiB\n");
        Files.copy(Path.of("demo/apps/counter/app.R"), app.resolve("app.R"));
        RunningCarrel.await("the app", () -> {
            try {
                return carrel.send("ada", "GET", "/api/v1/apps/light", "").statusCode() == 200;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /// Starts the sessions with the same concurrency as the node, because time in the node's start queue would
    /// count against the test's timeout.
    private List<JsonNode> startAll() throws Exception {
        List<JsonNode> sessions = new ArrayList<>();
        try (ExecutorService users =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
            List<Future<JsonNode>> asked = new ArrayList<>();
            for (int i = 0; i < SESSIONS; i++) {
                String user = i % 2 == 0 ? "ada" : "ben";
                String name = "desk" + i;
                asked.add(users.submit(() -> carrel.start(user, "light", name)));
            }
            for (Future<JsonNode> session : asked) sessions.add(session.get());
        }
        return sessions;
    }

    /// Kills Carrel while another session is starting. That session must either become ready or end with a reason.
    private void killAtARandomStepOfAStart(int round, Random random) throws Exception {
        var response = carrel.send(
                "ben", "POST", "/api/v1/sessions", "{\"app\":\"counter\",\"name\":\"victim" + round + "\"}");
        assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
        TimeUnit.MILLISECONDS.sleep(random.nextInt(1200)); // This sleep only randomizes the time of the kill.
        carrel.kill9();
    }

    /// Returns the PID, which must be available as soon as the session is ready, after either a start or an
    /// adoption.
    private static long pidOf(JsonNode session) {
        assertThat(session.path("state").asText()).isEqualTo("ready");
        assertThat(session.path("pid").asLong()).as("pid of %s", session).isPositive();
        return session.path("pid").asLong();
    }

    /// Simulates a page that connects, clicks the button once and disconnects.
    /// @return the value of the global counter in R, which persists across pages
    private static int countOnce(String id) throws Exception {
        try (RawWebSocket page = carrel.webSocket("ada", id, "/websocket/")) {
            assertThat(page.isOpen()).as(page.statusLine).isTrue();
            page.sendText(
                    "{\"method\":\"init\",\"data\":{\"count:shiny.action\":0,\".clientdata_output_total_hidden\":false,"
                            + "\".clientdata_output_page_hidden\":false,\".clientdata_pixelratio\":1,\".clientdata_url_pathname\":\"/\","
                            + "\".clientdata_url_search\":\"\",\".clientdata_singletons\":\"\"}}");
            page.await(text -> GLOBAL.matcher(text).find()).orElseThrow();
            page.sendText("{\"method\":\"update\",\"data\":{\"count:shiny.action\":1}}");
            String answer = page.await(text -> GLOBAL.matcher(text).find()).orElseThrow();
            Matcher matcher = GLOBAL.matcher(answer);
            assertThat(matcher.find()).isTrue();
            return Integer.parseInt(matcher.group(1));
        }
    }
}
