package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.support.FreePort;

/// A running program in which each feature that has metrics or paths of its own is turned on: ACME, a cluster of one
/// node, a TCP front, scheduled backups and the compatibility APIs. Its app `stub` starts, and its app `broken` fails
/// to start.
record ServerWithEveryFeature(RunningCarrel carrel, SimpleHttp portal, SimpleHttp maat) implements AutoCloseable {
    private static final String SESSIONS = "/api/v1/sessions";
    private static final String SETTINGS = """
            compat: shinyproxy
            backup: {to: backups, recipient: age1s5xapqc6hgdvpvtat295mlsekuycmqjm8gd0wpsmld6lpdxx0apq87tfsn}
            faces: {maat: {listen: '127.0.0.1:%d'}}
            cluster: {key: key, address: 127.0.0.1, door: %d, port: %d, mdns: 'off'}
            apps:
              broken: {kind: web, memory: 16M, command: [sh, -c, 'exit 1', '{socket}']}
              rserve: {kind: rserve, service: true, port: %d}
              stub: %s""";

    /// @param program the command that starts a release; empty for the current code
    static ServerWithEveryFeature start(List<String> program) throws Exception {
        int maatPort = FreePort.next();
        RunningCarrel carrel = RunningCarrel.prepared(
                SETTINGS.formatted(maatPort, FreePort.next(), FreePort.next(), FreePort.next(), StubApp.settings("")),
                "--end-sessions");
        Path directory = carrel.state();
        RunningCarrel.CommandResult init =
                carrel.command("init", "--key", directory.resolve("key").toString());
        assertThat(init.status()).as(init.output()).isZero();
        // The server names itself as the certificate authority, so orders fail and it keeps a self-signed certificate.
        carrel.enableTls(
                "hosts: [r.lab.localhost]\ntls: {acme: {accept-terms: true, directory: 'https://127.0.0.1:%d/'}}\n"
                        .formatted(carrel.port));
        carrel.program = program;
        carrel.startAgain();
        return new ServerWithEveryFeature(
                carrel, new SimpleHttp(carrel.portal()), new SimpleHttp("http://127.0.0.1:" + maatPort));
    }

    /// Creates a token and returns the header that sends it.
    Map<String, String> token(String user, String scope) throws Exception {
        String request = "{\"scopes\":[\"" + scope + "\"]}";
        var response = portal.send("POST", "/api/v1/tokens", SimpleHttp.basic(user, RunningCarrel.PASSWORD), request);
        return SimpleHttp.bearer(carrel.json(response.body()).get("token").asText());
    }

    /// Starts a session and waits until it is in the given state.
    /// @return the session's ID
    String startSession(Map<String, String> token, String app, String state) throws Exception {
        String response = portal.send("POST", SESSIONS, token, "{\"app\":\"" + app + "\"}")
                .body();
        String id = carrel.json(response).path("id").asText();
        assertThat(id).as(response).isNotEmpty();
        portal.await(SESSIONS + "/" + id, token, "\"state\":\"" + state + "\"");
        return id;
    }

    void stopSession(Map<String, String> token, String id) throws Exception {
        portal.send("DELETE", SESSIONS + "/" + id, token, "");
        portal.await(SESSIONS + "/" + id, token, "\"state\":\"ended\"");
    }

    @Override
    public void close() throws Exception {
        portal.close();
        maat.close();
        carrel.close();
    }
}
