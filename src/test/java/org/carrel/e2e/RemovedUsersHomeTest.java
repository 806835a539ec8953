package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a new user who gets the name and UID of a removed user. Carrel runs as root with the real user registry.
@Tag("slow")
@Needs(Needs.Thing.ROOT)
class RemovedUsersHomeTest {
    private static final String CLEO = "{\"user\":\"cleo\",\"password\":\"" + RunningCarrel.PASSWORD + "\"}";

    private final HttpClient client = HttpClient.newHttpClient();
    private RunningCarrel carrel;

    @Test
    void a_newcomer_starts_with_an_empty_home_until_the_files_are_handed_over() throws Exception {
        try (RunningCarrel started = RunningCarrel.up("apps:\n  desk: " + StubApp.settings("files: true, "))) {
            carrel = started;
            Path home = carrel.state().resolve("n/homes/cleo");
            send("admin", "POST", "users", CLEO);
            send("cleo", "POST", "sessions", "{\"app\":\"desk\"}");
            RunningCarrel.await("the first home", () -> Files.exists(home));
            Files.setOwner(Files.writeString(home.resolve("exam"), "answers"), Files.getOwner(home));

            send("admin", "DELETE", "users/cleo", "");
            send("admin", "POST", "users", CLEO);
            RunningCarrel.await("the home is set aside", () -> Files.notExists(home));
            send("cleo", "POST", "sessions", "{\"app\":\"desk\"}");
            RunningCarrel.await("the newcomer's home", () -> Files.exists(home));
            assertThat(home.resolve("exam")).doesNotExist();

            send("admin", "POST", "users/cleo/hand-over", "{\"to\":\"cleo\"}");
            Await.until("the files are back", () -> {
                try (Stream<Path> all = Files.list(home)) {
                    return all.anyMatch(folder -> Files.exists(folder.resolve("exam")));
                }
            });
        }
    }

    /// Sends an API request. The administrator uses a password, which changes to users require. Other users get a
    /// new token each time, because the user name is reassigned.
    private void send(String user, String method, String path, String body) throws Exception {
        byte[] password = (user + ":" + RunningCarrel.PASSWORD).getBytes(StandardCharsets.UTF_8);
        String authorization = user.equals("admin")
                ? "Basic " + Base64.getEncoder().encodeToString(password)
                : "Bearer " + carrel.tokenAt(carrel.port, user);
        HttpRequest request = HttpRequest.newBuilder(URI.create(carrel.portal() + "/api/v1/" + path))
                .header("Authorization", authorization)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    }
}
