package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RunningCarrel.PASSWORD;
import static org.carrel.e2e.SimpleHttp.basic;
import static org.carrel.e2e.SimpleHttp.bearer;
import static org.carrel.e2e.SimpleHttp.with;
import static org.carrel.e2e.StoredState.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.e2e.StoredState.Check;

/// The release that is being recorded, and the requests that show what it has stored. The release runs with its clock
/// in the year 2100, so nothing expires. JSON is written with single quotes here.
final class RunningRelease implements AutoCloseable {
    static final Instant RECORDING_TIME = Instant.parse("2100-03-01T10:00:00Z");
    static final Path DIRECTORY = RecordingDirectory.PATH;
    static final String API = "/api/v1";
    static final Map<String, String> ADMIN_PASSWORD = basic("admin", PASSWORD);

    final RunningCarrel carrel = StoredState.prepared();
    final SimpleHttp http = new SimpleHttp(carrel.portal());
    final List<Check> checks = new ArrayList<>();
    final Duration clockOffset = Duration.between(Instant.now(), RECORDING_TIME);
    private Map<String, String> admin = Map.of();

    RunningRelease() throws Exception {
        // The shell drops the arguments that RunningCarrel adds, which name another settings file.
        String up = "exec '" + String.join("' '", StoredState.releasedProgram()) + "' up --end-sessions --config "
                + DIRECTORY.resolve("carrel.yaml");
        carrel.program = List.of("sh", "-c", up, "sh");
        carrel.environment.putAll(clockVariables());
    }

    Map<String, String> clockVariables() {
        return Map.of(
                "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                "FAKETIME", "+" + clockOffset.toSeconds(),
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "TZ", "UTC");
    }

    void start(String settings) throws Exception {
        Files.writeString(DIRECTORY.resolve("carrel.yaml"), settings);
        carrel.startAgain();
    }

    Map<String, String> admin() throws Exception {
        if (admin.isEmpty())
            admin = bearer(postWithPassword("/tokens", "{'scopes':['use','admin','publish']}")
                    .get("token")
                    .asText());
        return admin;
    }

    Map<String, String> as(String user) throws Exception {
        return bearer(carrel.token(user));
    }

    /// Adds a check of what the administrator sees.
    void expect(String what, String path, String... parts) throws Exception {
        expect(what, path, admin(), 200, parts);
    }

    void expect(String what, String path, Map<String, String> headers, int status, String... parts) throws Exception {
        expect(new Check(
                what,
                API + path,
                headers,
                "",
                status,
                Stream.of(parts).map(RunningRelease::json).toList()));
    }

    /// Waits until the check passes, and keeps it for the recording.
    void expect(Check check) throws Exception {
        check.await(http);
        checks.add(check);
    }

    JsonNode post(String path, String body) throws Exception {
        return send("POST", path, admin(), body);
    }

    JsonNode postWithPassword(String path, String body) throws Exception {
        return send("POST", path, ADMIN_PASSWORD, body);
    }

    void upload(String path, Map<String, String> headers, String type, byte[] content) throws Exception {
        var response = http.send("POST", API + path, with(headers, "Content-Type", type), content);
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isBetween(200, 299);
    }

    void writeFile(String user, String path, String text) throws Exception {
        send("POST", "/files/content?path=" + path, with(as(user), "Content-Type", "application/octet-stream"), text);
    }

    void stopSession(String user, String id) throws Exception {
        send("DELETE", "/sessions/" + id, as(user), "");
        carrel.awaitState(user, id, "ended");
    }

    JsonNode send(String method, String path, Map<String, String> headers, String body) throws Exception {
        var response = http.send(method, API + path, headers, json(body));
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return JSON.readTree(response.body());
    }

    /// Runs a command of the release.
    void command(String... arguments) throws Exception {
        command(0, arguments);
    }

    void command(int exitCode, String... arguments) throws Exception {
        ProcessBuilder command = new ProcessBuilder(new ArrayList<>(StoredState.releasedProgram()));
        command.command().addAll(List.of(arguments));
        command.environment().putAll(carrel.environment);
        command.environment()
                .put("CARREL_CONFIG", DIRECTORY.resolve("carrel.yaml").toString());
        command.environment().put("XDG_CONFIG_HOME", carrel.state().toString());
        StoredState.run(command, exitCode);
    }

    static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }

    @Override
    public void close() throws Exception {
        http.close();
        carrel.close();
    }
}
