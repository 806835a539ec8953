package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.carrel.auth.oidc.FakeOidcServer;
import org.carrel.auth.oidc.OidcVendor;
import org.carrel.base.json.Json;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that, in path mode, a user whose provider does not support reauthentication can create a token with a
/// confirmation password.
@Tag("slow")
class ConfirmationPasswordTest {
    private static final String USER = "ada@lab.example";
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String JSON = "application/json";

    private final Map<String, String> cookies = new HashMap<>();
    private String portal;

    @Test
    void the_password_creates_a_token_but_never_replaces_the_provider() throws Exception {
        try (FakeOidcServer google = new FakeOidcServer(OidcVendor.GOOGLE);
                RunningCarrel carrel = RunningCarrel.prepared("sessions: {domain: none}\n")) {
            Path settings = carrel.state().resolve("carrel.yaml");
            String provider = "{file: users, providers: {g: {kind: oidc, client-id: carrel, issuer: '%s'}}}"
                    .formatted(google.issuer());
            Files.writeString(settings, Files.readString(settings).replace("{file: users}", provider));
            carrel.startAgain();
            portal = carrel.portal();
            signIn(google);
            assertThat(get("/account").body()).contains("/sign-in/g?anew");
            cookies.clear();

            String code = carrel.command("user", "invite", USER).output().replaceFirst("(?s).*code=(\\S+).*", "$1");
            String password = "&password=" + RunningCarrel.PASSWORD;
            assertThat(send(post("/invitation", FORM, "code=" + code + password))
                            .statusCode())
                    .isEqualTo(303);
            assertThat(send(post("/sign-in", FORM, "user=" + USER + password)).body())
                    .contains("confirms-only");
            assertThat(get("/api/v1/me").statusCode()).isEqualTo(401);
            String basic = Base64.getEncoder()
                    .encodeToString((USER + ":" + RunningCarrel.PASSWORD).getBytes(StandardCharsets.UTF_8));
            assertThat(send(post("/api/v1/tokens", JSON, "{}").header("Authorization", "Basic " + basic))
                            .body())
                    .contains("carrel token --browser");

            signIn(google);
            assertThat(get("/account").body()).contains(USER).doesNotContain("?anew");
            assertThat(createToken()).isNotEmpty();
        }
    }

    private void signIn(FakeOidcServer provider) throws Exception {
        Map<String, String> back = provider.signIn(
                URI.create(get("/sign-in/g").headers().firstValue("Location").orElseThrow()));
        get("/sign-in/g/callback?code=" + back.get("code") + "&state=" + back.get("state"));
    }

    private String createToken() throws Exception {
        String csrf = field(get("/api/v1/me"), "csrf");
        String password = Json.text(Map.of("password", RunningCarrel.PASSWORD));
        String confirmation = field(
                send(post("/api/v1/confirmation", JSON, password).header("X-Carrel-Token", csrf)), "confirmation");
        return field(
                send(post("/api/v1/tokens", JSON, "{}")
                        .headers("X-Carrel-Token", csrf, "X-Carrel-Confirmation", confirmation)),
                "token");
    }

    private static String field(HttpResponse<String> response, String name) throws IOException {
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return Json.readTree(response.body().getBytes(StandardCharsets.UTF_8))
                .path(name)
                .asText();
    }

    private HttpResponse<String> get(String path) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(portal + path)));
    }

    private HttpRequest.Builder post(String path, String type, String body) {
        return HttpRequest.newBuilder(URI.create(portal + path))
                .headers("Content-Type", type, "Origin", portal)
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        if (!cookies.isEmpty()) request.header("Cookie", String.join("; ", cookies.values()));
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = client.send(
                    request.header("Accept", "text/html, */*").build(), HttpResponse.BodyHandlers.ofString());
            for (String cookie : response.headers().allValues("Set-Cookie"))
                cookies.put(cookie.split("=")[0], cookie.split(";")[0]);
            return response;
        }
    }
}
