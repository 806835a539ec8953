package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.e2e.RunningCarrel;
import org.carrel.e2e.SimpleHttp;

/// The REST API and the sign-in form of one node.
/// @param adminToken a token of the administrator in the users file
record Gateway(int number, RunningCarrel node, SimpleHttp http, String adminToken) {
    private static final Map<String, String> ADMIN_PASSWORD = SimpleHttp.basic("admin", RunningCarrel.PASSWORD);

    record Response(int status, String body) {
        boolean isOk() {
            return status / 100 == 2;
        }

        JsonNode json() throws IOException {
            return Json.readTree(body.getBytes(StandardCharsets.UTF_8));
        }

        /// @throws Refused unless the request has succeeded
        Response require() throws Refused {
            if (!isOk()) throw new Refused(status + " " + body);
            return this;
        }
    }

    /// The cluster has refused a request. During a fault it may do so, but the request must then have no effect.
    static final class Refused extends Exception {
        Refused(String reason) {
            super(reason);
        }
    }

    /// @param path below `/api/v1/`
    Response send(Map<String, String> credential, String method, String path, Map<String, ?> body) throws Exception {
        HttpResponse<String> response =
                http.send(method, "/api/v1/" + path, credential, body.isEmpty() ? "" : Json.text(body));
        return new Response(response.statusCode(), response.body());
    }

    Response get(String token, String path) throws Exception {
        return send(SimpleHttp.bearer(token), "GET", path, Map.of());
    }

    /// The items of a list, as an administrator sees them.
    List<JsonNode> list(String path) throws Exception {
        return get(adminToken, path).require().json().get("items").valueStream().toList();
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
        HttpResponse<String> response = http.send(
                "POST",
                "/sign-in",
                Map.of("Origin", node.portal(), "Content-Type", "application/x-www-form-urlencoded"),
                "user=" + account.name + "&password=" + account.password);
        if (response.statusCode() != 303) throw new Refused("the sign-in form responded " + response.statusCode());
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
