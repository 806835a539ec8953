package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import org.carrel.auth.file.PasswordHash;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Nginx;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests sign-in through a real nginx with the configuration from the guide. Carrel must trust identity headers only
/// from the proxy's address.
@Needs(Thing.NGINX)
class TrustedProxyTest {
    @TempDir
    static Path directory;

    private static RunningCarrel carrel;
    private static Nginx nginx;

    private static final int MAX_REDIRECTS = 5;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    /// The cookie of the simulated browser.
    private String cookie = "";

    @BeforeAll
    static void start() throws Exception {
        carrel = RunningCarrel.upWithSettings(TrustedProxyTest::write);
        Path passwords = Files.writeString(directory.resolve("lab.users"), "grace:{PLAIN}pw\nheidi:{PLAIN}pw\n");
        String guide = Files.readString(Path.of("docs/guide/sign-in.md"));
        int from = guide.indexOf("```nginx\n") + "```nginx\n".length();
        String lines = guide.substring(from, guide.indexOf("```", from));
        nginx = Nginx.open(
                directory, "", """
                location / {
                  proxy_pass http://127.0.0.1:%d;
                  proxy_bind 127.0.0.2;
                  proxy_set_header Host $http_host;
                  %s
                }
                """.formatted(carrel.port, lines.replace("/etc/nginx/lab.users", passwords.toString())));
    }

    private static void write(Path at, int port) throws Exception {
        Path users = Files.writeString(
                at.resolve("users"),
                "ada:" + PasswordHash.of(RunningCarrel.PASSWORD).text() + ":\n");
        Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r--r--"));
        Files.writeString(at.resolve("carrel.yaml"), """
                listen: 127.0.0.1:%d
                trusted-proxies: [127.0.0.2]
                sessions: {domain: none}
                sign-in:
                  file: users
                  providers:
                    lab: {kind: header, from: 127.0.0.2, groups: [admin]}
                state-directory: n
                run-directory: r
                """.formatted(port));
    }

    @AfterAll
    static void stop() throws Exception {
        if (nginx != null) nginx.close();
        if (carrel != null) carrel.close();
    }

    /// Requests a page and follows redirects with the same headers.
    private HttpResponse<String> open(int port, String path, String... headers) throws Exception {
        URI at = URI.create("http://localhost:" + port + path);
        for (int step = 0; ; step++) {
            HttpRequest.Builder request = HttpRequest.newBuilder(at).header("Accept", "text/html");
            if (headers.length > 0) request.headers(headers);
            if (!cookie.isEmpty()) request.header("Cookie", cookie);
            HttpResponse<String> answer = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            answer.headers().firstValue("Set-Cookie").ifPresent(set -> cookie = set.split(";")[0]);
            if (answer.statusCode() != 302 || step == MAX_REDIRECTS) return answer;
            at = at.resolve(answer.headers().firstValue("Location").orElseThrow());
        }
    }

    private static String as(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":pw").getBytes());
    }

    @Test
    void the_signed_in_user_is_always_the_one_that_the_proxy_reports() throws Exception {
        assertThat(open(nginx.port(), "/").statusCode()).isEqualTo(401);
        assertThat(open(nginx.port(), "/", "Authorization", as("grace")).body()).contains("\"user\":\"grace\"");
        assertThat(open(nginx.port(), "/", "Authorization", as("heidi")).body()).contains("\"user\":\"heidi\"");
    }

    @Test
    void a_browser_cannot_forge_its_user_or_groups() throws Exception {
        String[] headers = {
            "Authorization",
            as("grace"),
            "X-Remote-User",
            "heidi",
            "X-Remote-Groups",
            "admin",
            "X_Remote_Groups",
            "admin"
        };
        assertThat(open(nginx.port(), "/", headers).body()).contains("\"user\":\"grace\"", "\"groups\":[]");
    }

    @Test
    void ignores_identity_headers_from_other_addresses() throws Exception {
        HttpResponse<String> answer = open(
                carrel.port, "/", "X-Remote-User", "grace", "X-Remote-Groups", "admin", "X-Forwarded-For", "127.0.0.2");
        assertThat(answer.uri().getPath()).isEqualTo("/sign-in");
        assertThat(answer.body()).doesNotContain("grace");
    }
}
