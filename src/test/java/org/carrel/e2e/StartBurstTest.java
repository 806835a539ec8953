package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a whole class of students starting sessions at the same time. Use `-Dcarrel.starts=500` for 500 sessions and
/// `-Dcarrel.apps=400` for additional apps. With `-Dcarrel.crowd=true`, the test then creates thousands of sign-ins and
/// tokens, and kills Carrel.
@Tag("slow")
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
class StartBurstTest {
    private static final int STARTS = Integer.getInteger("carrel.starts", 20);
    private static final int SIGN_INS = 2000;
    private static final int TOKENS = 5000;
    /// The number of users who share the tokens. It is large enough that no user's tokens are evicted.
    private static final int CROWD = 100;

    @Test
    void all_concurrent_session_starts_succeed() throws Exception {
        String settings = """
                node: {name: n1, capacity: {sessions: %1$d, memory: %2$dM, cpu: 64}}
                apps:
                  stub: %3$s
                """.formatted(STARTS, STARTS * 16 + 64, StubApp.settings(""));
        for (int i = 0; i < Integer.getInteger("carrel.apps", 0); i++)
            settings += "  a" + i + ": " + StubApp.settings("");
        // Closing stops the sessions one by one, because the 20 seconds that `--end-sessions` allows may not be enough
        // for hundreds.
        try (RunningCarrel carrel = RunningCarrel.prepared(settings);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<String> users = addUsers(carrel, "u", STARTS / 20 + 1);
            List<String> crowd = addUsers(carrel, "c", CROWD);
            carrel.startAgain();
            for (String user : users) carrel.token(user);
            long startNanos = System.nanoTime();
            List<Future<String>> asked = new ArrayList<>();
            for (int i = 0; i < STARTS; i++) {
                String user = users.get(i % users.size());
                String name = "n" + i;
                asked.add(threads.submit(() -> requestSession(carrel, user, "stub", name)));
            }
            List<String> ids = new ArrayList<>();
            for (Future<String> each : asked) ids.add(each.get());
            // The first request may be the last in the queue.
            ThreeMachines.awaitLong(
                    "no start is under way",
                    () -> carrel.get("admin", "/api/v1/sessions?all=true")
                            .get("items")
                            .valueStream()
                            .noneMatch(session -> List.of("reserved", "starting")
                                    .contains(session.get("state").asText())));
            for (String id : ids) carrel.awaitState("admin", id, "ready");
            System.out.printf("%d starts ready after %d ms%n", STARTS, (System.nanoTime() - startNanos) / 1_000_000);
            if (Boolean.getBoolean("carrel.crowd")) assertSignInsAndTokensSurviveKill(carrel, crowd, ids);
        }
    }

    private static void assertSignInsAndTokensSurviveKill(
            RunningCarrel carrel, List<String> crowd, List<String> sessions) throws Exception {
        List<SignedInBrowser> browsers = new ArrayList<>();
        List<String> tokens = new ArrayList<>();
        byThousands("sign-ins", SIGN_INS, i -> browsers.add(SignedInBrowser.at(carrel.port, crowd.get(i % CROWD))));
        byThousands("tokens", TOKENS, i -> tokens.add(carrel.tokenOf(crowd.get(i % CROWD), "use")));
        List<Long> processes = processesOf(carrel, sessions);
        carrel.kill9();
        carrel.startAgain();
        assertThat(processesOf(carrel, sessions)).isEqualTo(processes);
        for (SignedInBrowser browser : browsers)
            assertThat(browser.me(carrel.port).statusLine()).contains(" 200 ");
        for (String token : tokens)
            assertThat(RawHttp.send(carrel.port, "localhost", "GET", "/api/v1/me", "", "Authorization: Bearer " + token)
                            .statusLine())
                    .contains(" 200 ");
    }

    private static List<Long> processesOf(RunningCarrel carrel, List<String> sessions) throws Exception {
        List<Long> processes = new ArrayList<>();
        for (String id : sessions)
            processes.add(carrel.awaitState("admin", id, "ready").get("pid").asLong());
        return processes;
    }

    private interface Step {
        void take(int number) throws Exception;
    }

    /// Prints the time for every 1,000 steps, which shows whether later steps are slower.
    private static void byThousands(String what, int count, Step step) throws Exception {
        for (int done = 0; done < count; done += 1000) {
            long startNanos = System.nanoTime();
            for (int i = done; i < done + 1000; i++) step.take(i);
            System.out.printf(
                    "%s %d to %d: %d ms%n", what, done + 1, done + 1000, (System.nanoTime() - startNanos) / 1_000_000);
        }
    }

    /// Requests a session as the portal does. A queued request gets a ticket and is repeated with that ticket.
    static String requestSession(RunningCarrel carrel, String user, String app, String name) throws Exception {
        String ticket = "";
        while (true) {
            String body = "{\"app\":\"" + app + "\",\"name\":\"" + name + "\",\"queue\":true" + ticket + "}";
            HttpResponse<String> answer = carrel.send(user, "POST", "/api/v1/sessions", body);
            JsonNode json = carrel.json(answer.body());
            if (answer.statusCode() / 100 == 2) return json.path("id").asText();
            assertThat(json.has("ticket")).as(answer.body()).isTrue();
            ticket = ",\"ticket\":\"" + json.path("ticket").asText() + "\"";
        }
    }

    /// Adds users who have ada's password.
    private static List<String> addUsers(RunningCarrel carrel, String prefix, int count) throws IOException {
        Path file = carrel.state().resolve("users");
        String adas = Files.readAllLines(file).getFirst();
        List<String> users = new ArrayList<>();
        for (int i = 0; i < count; i++) users.add(prefix + i);
        List<String> lines = users.stream()
                .map(user -> user + adas.substring("ada".length()))
                .toList();
        Files.write(file, lines, StandardOpenOption.APPEND);
        return users;
    }
}
