package org.carrel.support;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.Page;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A realm of a real Keycloak, which the scenario `keycloak` starts: one test's own, until it is closed.
public final class KeycloakRealm implements AutoCloseable {
    public static final String SECRET = "s3cret";

    private static final String ADDRESS = System.getProperty("carrel.keycloak", "");
    private static final String PASSWORD = "pw";
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newHttpClient();
    private final String name;

    private KeycloakRealm(String name) {
        this.name = name;
    }

    /// @param rest of its settings, fields of a JSON object as Keycloak exports them
    public static KeycloakRealm make(String name, String rest) throws IOException, InterruptedException {
        KeycloakRealm realm = new KeycloakRealm(name);
        // a run that was broken off left it
        realm.ask("DELETE", realm.path(""), "application/json", "");
        realm.change("POST", "/admin/realms", """
                {"realm": "%s", "enabled": true, "sslRequired": "none", %s}""".formatted(name, rest));
        return realm;
    }

    /// also before it is made
    public static String issuer(String name) {
        return ADDRESS + "/realms/" + name;
    }

    /// Somebody who may sign in.
    /// @return JSON for `users`
    public static String user(String name, String first, String last, List<String> groups) {
        return """
                {"username": "%1$s", "enabled": true, "email": "%1$s@lab.example", "emailVerified": true,
                 "firstName": "%2$s", "lastName": "%3$s", "groups": [%4$s],
                 "credentials": [{"type": "password", "value": "%5$s"}]}
                """.formatted(name, first, last, quoted(groups), PASSWORD);
    }

    /// Carrel, registered as the guide says.
    /// @param providers what its settings call this realm; the first is told of sign-outs
    /// @return JSON for `clients`
    public static String carrel(String portal, String... providers) {
        List<String> callbacks = Arrays.stream(providers)
                .map(it -> portal + "/sign-in/" + it + "/callback")
                .toList();
        return """
                {"clientId": "carrel", "secret": "%1$s", "redirectUris": [%2$s],
                 "attributes": {
                   "pkce.code.challenge.method": "S256",
                   "post.logout.redirect.uris": "%3$s/sign-out",
                   "backchannel.logout.url": "%3$s/sign-out/%4$s",
                   "backchannel.logout.session.required": "true"},
                 "protocolMappers": [
                   {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
                    "config": {"claim.name": "groups", "full.path": "true", "id.token.claim": "true"}}]}
                """.formatted(SECRET, quoted(callbacks), portal, providers[0]);
    }

    private static String quoted(List<String> texts) {
        return texts.stream().map(text -> '"' + text + '"').collect(Collectors.joining(", "));
    }

    /// Until a gateway has found this realm. For its first question it loads a library, and on a busy machine that may
    /// take longer than a provider is waited for.
    /// @param provider what its settings call this realm
    public void awaitKnown(String portal, String provider) throws Exception {
        HttpRequest signIn = HttpRequest.newBuilder(URI.create(portal + "/sign-in/" + provider))
                .timeout(PATIENCE)
                .build();
        Await.until(
                portal + " leads to " + name,
                PATIENCE,
                () -> client.send(signIn, BodyHandlers.discarding()).statusCode() == 302);
    }

    /// As its users do it, on the page to which Carrel led them.
    public static void signIn(Page page, String user) {
        page.locator("#username").fill(user);
        page.locator("#password").fill(PASSWORD);
        page.locator("#kc-login").click();
    }

    /// The page on which any other application ends its users' sign-ins.
    public String signOutOf(String application) {
        return issuer(name) + "/protocol/openid-connect/logout?client_id=" + application;
    }

    /// An administrator ends somebody's sign-ins.
    public void signOut(String user) throws IOException, InterruptedException {
        change("POST", of(user) + "/logout", "{}");
    }

    public void disable(String user) throws IOException, InterruptedException {
        change("PUT", of(user), "{\"enabled\": false}");
    }

    private String of(String user) throws IOException, InterruptedException {
        String found = ask("GET", path("/users?exact=true&username=" + user), "application/json", "");
        return path("/users/" + JSON.readTree(found).path(0).path("id").asText());
    }

    public void addClient(String settings) throws IOException, InterruptedException {
        change("POST", path("/clients"), settings);
    }

    /// @param metadata of a SAML service provider
    /// @return settings for a client
    public String read(String metadata) throws IOException, InterruptedException {
        return ask("POST", path("/client-description-converter"), "application/xml", metadata);
    }

    private String path(String below) {
        return "/admin/realms/" + name + below;
    }

    private void change(String method, String path, String body) throws IOException, InterruptedException {
        String said = ask(method, path, "application/json", body);
        if (!said.isEmpty()) throw new AssertionError("Keycloak refuses " + method + " " + path + ": " + said);
    }

    private String ask(String method, String path, String type, String body) throws IOException, InterruptedException {
        String form = "grant_type=password&client_id=admin-cli&username=root&password=root";
        String tokens = send(HttpRequest.newBuilder(URI.create(issuer("master") + "/protocol/openid-connect/token"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form)));
        String token = JSON.readTree(tokens).get("access_token").asText();
        return send(HttpRequest.newBuilder(URI.create(ADDRESS + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", type)
                .method(method, BodyPublishers.ofString(body)));
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.timeout(PATIENCE).build(), BodyHandlers.ofString())
                .body();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        change("DELETE", path(""), "");
        client.close();
    }
}
