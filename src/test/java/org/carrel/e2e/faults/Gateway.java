package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.e2e.RunningCarrel;
import org.carrel.e2e.SimpleHttp;

/// The REST API and the sign-in form of one node.
/// @param adminToken a token of the administrator in the users file
record Gateway(int number, RunningCarrel node, HttpClient http, String adminToken) {
    static final Map<String, String> ADMIN_PASSWORD = SimpleHttp.basic("admin", RunningCarrel.PASSWORD);

    /// The timeout is long, because the model cannot know the effect of a request that got no response.
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    record Response(int status, byte[] bytes) {
        String body() {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        boolean isOk() {
            return status / 100 == 2;
        }

        JsonNode json() throws IOException {
            return Json.readTree(bytes);
        }

        /// @throws Refused unless the request has succeeded
        Response require() throws Refused {
            if (!isOk()) throw new Refused(toString());
            return this;
        }

        /// Asserts that a revocation was accepted, which is required during any fault.
        void requireRevoked() {
            if (!isOk()) throw new AssertionError("a revocation was refused: " + this);
        }

        void requireChange(boolean grants) throws Refused {
            if (grants) require();
            else requireRevoked();
        }

        @Override
        public String toString() {
            return status + " " + body();
        }
    }

    /// The cluster has refused a request. During a fault it may do so, but the request must then have no effect.
    static final class Refused extends Exception {
        Refused(String reason) {
            super(reason);
        }
    }

    /// @param path an absolute path, or one that is relative to `/api/v1/`
    Response send(Map<String, String> credential, String method, String path, Map<String, ?> body) throws Exception {
        var response =
                exchange(credential, method, path, "application/json", body.isEmpty() ? new byte[0] : Json.bytes(body));
        return new Response(response.statusCode(), response.body());
    }

    Response send(Account user, String method, String path, Map<String, ?> body) throws Exception {
        return send(SimpleHttp.bearer(user.tokenAt(this).orElseThrow()), method, path, body);
    }

    Response upload(Map<String, String> credential, String path, String type, byte[] body) throws Exception {
        var response = exchange(credential, "POST", path, type, body);
        return new Response(response.statusCode(), response.body());
    }

    private HttpResponse<byte[]> exchange(
            Map<String, String> headers, String method, String path, String type, byte[] body) throws Exception {
        var request = HttpRequest.newBuilder(
                        URI.create(node.portal() + "/api/v1/").resolve(path))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (body.length > 0) request.header("Content-Type", type);
        headers.forEach(request::header);
        return http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    Response get(Account user, String path) throws Exception {
        return send(user, "GET", path, Map.of());
    }

    /// A resource, as an administrator sees it.
    JsonNode show(String path) throws Exception {
        return get(adminToken, path).require().json();
    }

    Response get(String token, String path) throws Exception {
        return send(SimpleHttp.bearer(token), "GET", path, Map.of());
    }

    /// The items of a list, as an administrator sees them.
    List<JsonNode> list(String path) throws Exception {
        return show(path).get("items").valueStream().toList();
    }

    Response withAdminToken(String method, String path, Map<String, ?> body) throws Exception {
        return send(SimpleHttp.bearer(adminToken), method, path, body);
    }

    Response withAdminPassword(String method, String path, Map<String, ?> body) throws Exception {
        return send(ADMIN_PASSWORD, method, path, body);
    }

    String createToken(Account account) throws Exception {
        Map<String, String> password = SimpleHttp.basic(account.name, account.password);
        Response created = send(password, "POST", "tokens", Map.of("scopes", List.of("use", "publish")));
        return created.require().json().get("token").asText();
    }

    /// @return the value of the browser's `Cookie` header
    String signIn(Account account) throws Exception {
        return submit("/sign-in", "user=" + account.name + "&password=" + account.password);
    }

    /// Submits a form that signs the browser in, and returns the value of its `Cookie` header.
    String submit(String path, String form) throws Exception {
        var response = exchange(
                Map.of("Origin", node.portal()),
                "POST",
                path,
                "application/x-www-form-urlencoded",
                form.getBytes(StandardCharsets.UTF_8));
        if (response.statusCode() != 303) throw new Refused(path + " responded " + response.statusCode());
        return response.headers().allValues("Set-Cookie").stream()
                .map(cookie -> cookie.split(";", 2)[0])
                .collect(Collectors.joining("; "));
    }

    /// How this node sees another node, such as `up` or `unreachable`.
    Optional<String> stateOf(Gateway other) throws Exception {
        return list("nodes").stream()
                .filter(it -> it.get("name").asText().equals(other.toString()))
                .map(it -> it.get("state").asText())
                .findFirst();
    }

    @Override
    public String toString() {
        return "n" + number;
    }
}
