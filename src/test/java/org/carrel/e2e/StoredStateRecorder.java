package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RunningCarrel.PASSWORD;
import static org.carrel.e2e.SimpleHttp.basic;
import static org.carrel.e2e.SimpleHttp.bearer;
import static org.carrel.e2e.SimpleHttp.with;
import static org.carrel.e2e.StoredState.JSON;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.compatibility.RecordedRelease;
import org.carrel.e2e.StoredState.Check;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Starts a released version, stores one of everything that it can store, and keeps its state directory, its backup
/// and the requests that show each item. The release runs with its clock in the year 2100, so nothing expires.
@LongScenario("record-release")
@Needs({Thing.PERL, Thing.FAKETIME})
class StoredStateRecorder {
    private static final Instant RECORDING_TIME = Instant.parse("2100-03-01T10:00:00Z");
    private static final Path DIRECTORY = RecordingDirectory.PATH;
    private static final String API = "/api/v1";
    private static final String NEW_PASSWORD = "a throwaway test password";
    private static final String SETTINGS =
            """
            state-directory: n
            run-directory: r
            sign-in: {file: users}
            node: {name: n1}
            apps:
              writer: %s  reader: %s""".formatted(app("echo " + StoredState.HOME_FILE_TEXT + " > ~/notes.txt"), app("cat ~/notes.txt"));

    private final RunningCarrel carrel = StoredState.prepared();
    private final SimpleHttp http = new SimpleHttp(carrel.portal());
    private final List<Check> checks = new ArrayList<>();
    private final Map<String, String> adminPassword = basic("admin", PASSWORD);
    private Map<String, String> admin = Map.of();
    private JsonNode paths = JSON.missingNode();

    StoredStateRecorder() throws Exception {}

    @Test
    void record_a_release() throws Exception {
        RecordedRelease release = RecordedRelease.toRecord();
        Path archive = release.file(StoredState.ARCHIVE);
        assertThat(archive).doesNotExist();
        Files.createDirectories(archive.getParent());
        try (carrel;
                var _ = RecordingDirectory.acquire(carrel.state());
                http) {
            try {
                start();
                store();
                keep(release);
            } finally {
                carrel.stop();
            }
        }
    }

    private void store() throws Exception {
        storeTokens();
        storeSignOut();
        storeSessionAndHome();
        storeNodeMetadata();
        if (has("/users")) storeUsers();
        if (has("/notices")) storeNotice();
        if (has("/courses")) storeCourse();
        if (has("/published")) storePublishedApp();
        becomeClusterNode();
        assertAll(checks.stream().map(check -> () -> check.verify(http)));
    }

    private void keep(RecordedRelease release) throws Exception {
        removeMachineFingerprint();
        if (has("/backups")) {
            Path backup = carrel.state().resolve(StoredState.BACKUP);
            Path passphrase = StoredState.writePassphrase(carrel.state());
            command("backup", backup.toString(), "--passphrase-file", passphrase.toString());
            Files.copy(backup, release.file(StoredState.BACKUP));
        }
        carrel.stop();
        List<String> tar = new ArrayList<>(
                List.of("tar", "-czf", release.file(StoredState.ARCHIVE).toString(), "--numeric-owner"));
        tar.addAll(List.of("-C", DIRECTORY.toString(), "carrel.yaml", "users", "key", "n"));
        StoredState.run(new ProcessBuilder(tar));
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(release.file(StoredState.CHECKS).toFile(), checks);
    }

    /// Without the fingerprint, the state belongs to whichever machine opens it and does not count as a cloned disk.
    private static void removeMachineFingerprint() throws Exception {
        Path identity = DIRECTORY.resolve("n/node/id");
        Files.write(
                identity,
                Files.readAllLines(identity).stream()
                        .filter(line -> line.startsWith("node "))
                        .toList());
    }

    private void start() throws Exception {
        Path settings = Files.writeString(DIRECTORY.resolve("carrel.yaml"), SETTINGS);
        Files.move(carrel.state().resolve("users"), DIRECTORY.resolve("users"));
        // The shell drops the arguments that RunningCarrel adds, which name another settings file.
        String up = "exec '" + String.join("' '", StoredState.releasedProgram()) + "' up --end-sessions --config "
                + settings;
        carrel.program = List.of("sh", "-c", up, "sh");
        carrel.environment.putAll(Map.of(
                "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                "FAKETIME",
                        "+" + Duration.between(Instant.now(), RECORDING_TIME).toSeconds(),
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "TZ", "UTC"));
        carrel.startAgain();
        admin = bearer(carrel.token("admin"));
        paths = send("GET", "/openapi.json", Map.of(), "").path("paths");
    }

    private void storeTokens() throws Exception {
        Map<String, String> revoked = bearer(carrel.tokenOf("ada", "use"));
        String id = send("GET", "/tokens", revoked, "").at("/items/0/id").asText();
        Map<String, String> ada = bearer(carrel.tokenOf("ada", "use"));
        send("DELETE", "/tokens/" + id, ada, "");
        expect("a token", "/me", ada, 200, "'user':'ada'");
        expect("a revoked token", "/me", revoked, 401);
    }

    private void storeSignOut() throws Exception {
        Map<String, String> signedIn = signIn("ben");
        Map<String, String> signedOut = signIn("ben");
        String csrf = send("GET", "/me", signedOut, "").path("csrf").asText();
        Map<String, String> headers = with(with(signedOut, "X-Carrel-Token", csrf), "Origin", carrel.portal());
        var response = http.send("POST", "/sign-out", headers, "{}");
        assertThat(response.statusCode()).as(response.body()).isLessThan(400);
        expect("a signed-in browser", "/me", signedIn, 200, "'user':'ben'");
        expect("a sign-out", "/me", signedOut, 401);
    }

    private void storeSessionAndHome() throws Exception {
        String id = carrel.start("ada", "writer", "default").get("id").asText();
        carrel.send("ada", "DELETE", API + "/sessions/" + id, "");
        carrel.awaitState("ada", id, "ended");
        String usage = "/usage?by=user&from=2100-03-01&to=2100-03-02";
        http.await(API + usage, admin, json("'starts':1"));
        expect("the usage ledger", usage, admin, 200, "'name':'ada'", "'starts':1");
        if (has("/history")) expect("an ended session", "/history?all=true", admin, 200, id);
        if (has("/audit")) expect("the audit log", "/audit?day=2100-03-01", admin, 200, "'what':'session-ended'", id);
    }

    private void storeNodeMetadata() throws Exception {
        send("POST", "/nodes/n1/metadata", admin, "{'set':{'rack':'r7'}}");
        expect("node metadata", "/nodes/n1/metadata", admin, 200, "'rack':'r7'");
    }

    private void storeUsers() throws Exception {
        for (String user : List.of("cleo", "dan"))
            send(
                    "POST",
                    "/users",
                    adminPassword,
                    "{'user':'%s','groups':['stats'],'password':'%s'}".formatted(user, NEW_PASSWORD));
        send("POST", "/users/dan/disable", adminPassword, "{}");
        String link = send("POST", "/users", adminPassword, "{'user':'evelyn'}")
                .get("link")
                .asText();
        expect(
                "added users",
                "/users",
                admin,
                200,
                "'user':'cleo'",
                "'stats'",
                "'user':'evelyn'",
                "'state':'disabled'");
        String scopes = json("{'scopes':['use']}");
        checks.add(new Check(
                "an added user's password", API + "/tokens", basic("cleo", NEW_PASSWORD), scopes, 201, List.of()));
        checks.add(new Check("a disabled user", API + "/tokens", basic("dan", NEW_PASSWORD), scopes, 401, List.of()));
        String page = link.substring(link.indexOf("/invitation"));
        checks.add(new Check("an invitation", page, Map.of(), "", 200, List.of("evelyn")));
    }

    private void storeNotice() throws Exception {
        send("POST", "/notices", admin, "{'text':'Closed on Monday'}");
        expect("a notice", "/notices", admin, 200, "Closed on Monday");
    }

    private void storeCourse() throws Exception {
        send("POST", "/courses", admin, """
                {'title':'Statistics 1','groups':['stats'],'apps':['reader'],'people':2,
                 'begins':'2100-03-08T09:00','zone':'UTC','minutes':90}""");
        expect("a course", "/courses", admin, 200, "'title':'Statistics 1'", "2100-03-08T09:00");
    }

    private void storePublishedApp() throws Exception {
        Path source = Files.createDirectory(carrel.state().resolve("tides"));
        Files.writeString(source.resolve("index.html"), "<h1>Tide tables</h1>\n");
        carrel.environment.put("CARREL_URL", carrel.portal());
        carrel.environment.put("CARREL_TOKEN", carrel.tokenOf("admin", "publish"));
        command("publish", source.toString());
        carrel.environment.keySet().removeAll(List.of("CARREL_URL", "CARREL_TOKEN"));
        expect("a published app", "/published/tides", admin, 200, "'live':1");
    }

    /// This comes last, so that the cookies and links above are signed with the node's own key. They then stay valid
    /// when an ordinary user, who can't start a cluster node, runs the test without the cluster key.
    private void becomeClusterNode() throws Exception {
        carrel.stop();
        command("init", "--key", DIRECTORY.resolve("key").toString());
        Files.writeString(DIRECTORY.resolve("carrel.yaml"), SETTINGS + StoredState.CLUSTER_SETTINGS);
        carrel.startAgain();
    }

    private boolean has(String path) {
        return paths.has(API + path);
    }

    private Map<String, String> signIn(String user) throws Exception {
        var response = http.send("POST", "/sign-in", form(Map.of()), "user=" + user + "&password=" + PASSWORD);
        String cookie =
                response.headers().firstValue("Set-Cookie").orElseThrow(() -> new AssertionError(response.body()));
        return Map.of("Cookie", cookie.substring(0, cookie.indexOf(';')));
    }

    private Map<String, String> form(Map<String, String> headers) {
        return with(with(headers, "Content-Type", "application/x-www-form-urlencoded"), "Origin", carrel.portal());
    }

    private void expect(String what, String path, Map<String, String> headers, int status, String... parts) {
        List<String> contains =
                List.of(parts).stream().map(StoredStateRecorder::json).toList();
        checks.add(new Check(what, API + path, headers, "", status, contains));
    }

    private JsonNode send(String method, String path, Map<String, String> headers, String body) throws Exception {
        var response = http.send(method, API + path, headers, json(body));
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return JSON.readTree(response.body());
    }

    /// Runs a command of the release.
    private void command(String... arguments) throws Exception {
        ProcessBuilder command = new ProcessBuilder(new ArrayList<>(StoredState.releasedProgram()));
        command.command().addAll(List.of(arguments));
        command.environment().putAll(carrel.environment);
        command.environment()
                .put("CARREL_CONFIG", DIRECTORY.resolve("carrel.yaml").toString());
        command.environment().put("XDG_CONFIG_HOME", carrel.state().toString());
        StoredState.run(command);
    }

    /// An app that keeps files and runs a shell command before it serves requests.
    private static String app(String script) {
        return StubApp.settings("files: true, ")
                .replace("command: [", "command: [sh, -c, '" + script + "; exec \"$@\"', app, ");
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }
}
