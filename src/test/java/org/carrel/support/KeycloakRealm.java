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

/// A realm for one test on the real Keycloak server that the scenario `keycloak` starts. Closing this object deletes
/// the realm.
public final class KeycloakRealm implements AutoCloseable {
    public static final String SECRET = "s3cret";

    private static final String ADDRESS = System.getProperty("carrel.keycloak", "");
    private static final String PASSWORD = "pw";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newHttpClient();
    private final String name;

    private KeycloakRealm(String name) {
        this.name = name;
    }

    /// @param rest additional realm settings, as JSON fields in Keycloak's export format
    public static KeycloakRealm create(String name, String rest) throws IOException, InterruptedException {
        KeycloakRealm realm = new KeycloakRealm(name);
        // An aborted run may have left the realm behind.
        realm.callAdminApi("DELETE", realm.path(""), "application/json", "");
        realm.change("POST", "/admin/realms", """
                {"realm": "%s", "enabled": true, "sslRequired": "none", %s}""".formatted(name, rest));
        return realm;
    }

    /// Returns the issuer URL of the realm, which does not have to exist yet.
    public static String issuer(String name) {
        return ADDRESS + "/realms/" + name;
    }

    /// Returns the JSON of an enabled user, for the realm's `users` array.
    public static String user(String name, String first, String last, List<String> groups) {
        return """
                {"username": "%1$s", "enabled": true, "email": "%1$s@lab.example", "emailVerified": true,
                 "firstName": "%2$s", "lastName": "%3$s", "groups": [%4$s],
                 "credentials": [{"type": "password", "value": "%5$s"}]}
                """.formatted(name, first, last, quoted(groups), PASSWORD);
    }

    /// Returns the JSON that registers Carrel as the guide describes, for the realm's `clients` array.
    /// @param providers the names of this realm in Carrel's settings; the first one receives back-channel logouts
    public static String carrelClient(String portal, String... providers) {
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

    /// Waits until a gateway has discovered this realm. The gateway loads a library for its first request, which
    /// can exceed the provider timeout on a busy machine.
    /// @param provider the name of this realm in Carrel's settings
    public void awaitDiscovered(String portal, String provider) throws Exception {
        HttpRequest signIn = HttpRequest.newBuilder(URI.create(portal + "/sign-in/" + provider))
                .timeout(TIMEOUT)
                .build();
        Await.until(
                portal + " leads to " + name,
                TIMEOUT,
                () -> client.send(signIn, BodyHandlers.discarding()).statusCode() == 302);
    }

    /// Fills in and submits Keycloak's sign-in form.
    public static void signIn(Page page, String user) {
        page.locator("#username").fill(user);
        page.locator("#password").fill(PASSWORD);
        page.locator("#kc-login").click();
    }

    /// Returns the URL at which another application signs its users out.
    public String signOutUrl(String application) {
        return issuer(name) + "/protocol/openid-connect/logout?client_id=" + application;
    }

    /// Ends all sessions of the user through the admin API.
    public void signOut(String user) throws IOException, InterruptedException {
        change("POST", userPath(user) + "/logout", "{}");
    }

    public void disable(String user) throws IOException, InterruptedException {
        change("PUT", userPath(user), "{\"enabled\": false}");
    }

    private String userPath(String user) throws IOException, InterruptedException {
        String found = callAdminApi("GET", path("/users?exact=true&username=" + user), "application/json", "");
        return path("/users/" + JSON.readTree(found).path(0).path("id").asText());
    }

    public void addClient(String settings) throws IOException, InterruptedException {
        change("POST", path("/clients"), settings);
    }

    /// Converts the metadata of a SAML service provider to Keycloak client settings.
    public String convertSamlMetadata(String metadata) throws IOException, InterruptedException {
        return callAdminApi("POST", path("/client-description-converter"), "application/xml", metadata);
    }

    private String path(String below) {
        return "/admin/realms/" + name + below;
    }

    private void change(String method, String path, String body) throws IOException, InterruptedException {
        String response = callAdminApi(method, path, "application/json", body);
        if (!response.isEmpty()) throw new AssertionError("Keycloak refuses " + method + " " + path + ": " + response);
    }

    private String callAdminApi(String method, String path, String type, String body)
            throws IOException, InterruptedException {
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
        return client.send(request.timeout(TIMEOUT).build(), BodyHandlers.ofString())
                .body();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        change("DELETE", path(""), "");
        client.close();
    }
}
