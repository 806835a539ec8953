package org.carrel.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Stream;
import org.carrel.support.AccountFiles;
import org.carrel.support.RStudioPage;
import org.carrel.support.RStudioServerDouble;
import org.carrel.support.RStudioServerDouble.Reply;

/// Accesses an RStudio session in the same way as the IDE's page, through any gateway of the cluster.
final class RStudioSessionClient {
    private final RunningCarrel gateway;
    private final String user;
    private final String session;
    private final RStudioPage page;
    private String token = "";

    private RStudioSessionClient(RunningCarrel gateway, String user, String session) {
        this.gateway = gateway;
        this.user = user;
        this.session = session;
        this.page = new RStudioPage(
                (method, path, body, more) -> {
                    RawHttp answer = send(method, path, body, more);
                    return new Reply(
                            Integer.parseInt(answer.statusLine().substring(9, 12)), answer.head(), answer.body());
                },
                "http://" + host() + "/");
    }

    static RStudioSessionClient of(RunningCarrel gateway, String user, JsonNode session) {
        return new RStudioSessionClient(gateway, user, session.get("id").asText());
    }

    /// Starts the user's session of the app `rstudio`, and initializes its page. A launched server looks up its
    /// account while it starts, so no other test may replace the machine's account files meanwhile.
    static RStudioSessionClient open(RunningCarrel gateway, String user) throws Exception {
        try (AccountFiles _ = AccountFiles.lock()) {
            RStudioSessionClient client = of(gateway, user, gateway.start(user, "rstudio", "default"));
            client.page().initialize();
            return client;
        }
    }

    RunningCarrel gateway() {
        return gateway;
    }

    String session() {
        return session;
    }

    /// Returns the simulated IDE page, which must be started before it accepts input.
    RStudioPage page() {
        return page;
    }

    RawHttp send(String method, String path, String body, String... more) throws Exception {
        String[] headers = Stream.concat(
                        Stream.of(
                                "Authorization: Bearer " + gateway.token(user),
                                "Origin: http://" + host(),
                                "X-RS-CSRF-Token: " + csrfToken()),
                        Stream.of(more))
                .toArray(String[]::new);
        return RawHttp.send(gateway.port, host(), method, path, body, headers);
    }

    private String host() {
        return session + ".localhost:" + gateway.port;
    }

    /// Returns the CSRF token, which is embedded in the page and does not change during the session.
    private String csrfToken() throws Exception {
        if (token.isEmpty())
            token = RawHttp.send(
                            gateway.port,
                            host(),
                            "GET",
                            "/",
                            "",
                            "User-Agent: Firefox",
                            "Authorization: Bearer " + gateway.token(user))
                    .body()
                    .replaceAll("(?s).*name=\"rs-csrf-token\" content=\"([^\"]*)\".*", "$1");
        return token;
    }

    /// Opens a WebSocket to the session.
    /// @param cookie the browser's `port-token` cookie, as set by `client_init`
    RawWebSocket webSocket(String path, String cookie) throws Exception {
        return new RawWebSocket(
                gateway.port,
                host(),
                path,
                "Authorization: Bearer " + gateway.token(user),
                "Origin: http://" + host(),
                "Cookie: " + cookie);
    }

    JsonNode state() throws Exception {
        RStudioServerDouble.assumeDouble();
        return gateway.json(send("GET", "/session/state", "").body());
    }

    JsonNode sessionInfo() throws Exception {
        return gateway.get(user, "/api/v1/sessions/" + session);
    }

    void stop() throws Exception {
        gateway.send(user, "DELETE", "/api/v1/sessions/" + session, "");
        gateway.awaitState(user, session, "ended");
    }
}
