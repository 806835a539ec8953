package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests end to end that signing out, revoking a token, removing a user and stopping a session each close only the
/// affected connections. The delays are printed but not asserted.
@Tag("real")
class RevocationTest {
    private static final int POLICY_VIOLATION = 1008;

    @Test
    void revoking_access_closes_its_websockets_within_seconds() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.demo()) {
            String adas = carrel.start("ada", "hello", "one").get("id").asText();
            String second = carrel.start("ada", "hello", "two").get("id").asText();
            String bens = carrel.start("ben", "hello", "default").get("id").asText();
            SignedInBrowser browser = SignedInBrowser.at(carrel.port, "ada");
            SignedInBrowser otherBrowser = SignedInBrowser.at(carrel.port, "ada");
            try (RawWebSocket signedOut = browser.webSocket(carrel.port, adas);
                    RawWebSocket elsewhere = otherBrowser.webSocket(carrel.port, adas);
                    RawWebSocket byToken = carrel.webSocket("ada", adas, "/echo");
                    RawWebSocket stopped = carrel.webSocket("ada", second, "/echo");
                    RawWebSocket other = carrel.webSocket("ben", bens, "/echo")) {
                for (RawWebSocket socket : List.of(signedOut, elsewhere, byToken, stopped, other))
                    assertThat(socket.isOpen()).as(socket.statusLine).isTrue();

                browser.signOut(carrel.port);
                assertCloses(signedOut, "sign-out");
                assertResponds(elsewhere);
                assertResponds(byToken);

                carrel.send("ada", "DELETE", "/api/v1/sessions/" + second, "");
                assertThat(stopped.awaitClose()).isIn(POLICY_VIOLATION, 1000, 1001, 1006);

                String id = carrel.get("ada", "/api/v1/tokens")
                        .path("items")
                        .path(0)
                        .path("id")
                        .asText();
                assertThat(carrel.send("ada", "DELETE", "/api/v1/tokens/" + id, "")
                                .statusCode())
                        .isEqualTo(204);
                assertCloses(byToken, "revoked token");
                assertResponds(elsewhere);

                remove(carrel, "ada");
                assertCloses(elsewhere, "removed user");
                assertResponds(other);
                assertAudited(carrel, second);
            }
        }
    }

    /// Asserts that the audit log contains all events and no secrets.
    private static void assertAudited(RunningCarrel carrel, String stopped) throws Exception {
        Path file;
        try (var all = Files.walk(carrel.state())) {
            file = all.filter(it -> it.getFileName().toString().equals("audit.jsonl"))
                    .findFirst()
                    .orElseThrow();
        }
        RunningCarrel.await("the end of " + stopped, () -> {
            try {
                return Files.readAllLines(file).stream()
                        .anyMatch(line -> line.contains("session-ended")
                                && line.contains(stopped)
                                && line.contains("stopped by ada"));
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        String text = Files.readString(file);
        for (String what :
                List.of("sign-in", "sign-out", "token-made", "token-revoked", "session-asked", "session-stop"))
            assertThat(text).contains("\"what\":\"" + what + "\",\"who\":\"ada\"");
        assertThat(text).doesNotContain(RunningCarrel.PASSWORD, "carrel_");
        System.out.println(text);
    }

    private static void assertCloses(RawWebSocket socket, String after) throws IOException {
        long startNanos = System.nanoTime();
        assertThat(socket.awaitClose()).as(after).isEqualTo(POLICY_VIOLATION);
        System.out.println("closed after " + after + ": " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
    }

    private static void assertResponds(RawWebSocket socket) throws IOException {
        socket.sendText("still here");
        assertThat(socket.await(text -> text.contains("still here"))).isPresent();
    }

    private static void remove(RunningCarrel carrel, String user) throws IOException {
        try (var all = Files.walk(carrel.state())) {
            Path users = all.filter(file -> file.getFileName().toString().equals("users"))
                    .findFirst()
                    .orElseThrow();
            List<String> left = Files.readAllLines(users).stream()
                    .filter(line -> !line.startsWith(user + ":"))
                    .toList();
            Files.write(users, left);
        }
    }
}
