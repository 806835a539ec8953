package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// The scenario `downgrade`: on one node, an upgrade from an older version fails, and a second upgrade succeeds.
/// A version without the replicated store is then refused (ADR 59), and a later one can take over again. The parameter
/// `from` is a built checkout of the older version.
@LongScenario("downgrade")
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
class BackAndForthTest {
    private static final List<String> OLDER = List.of(System.getProperty("carrel.from") + "/carrel");
    /// Matches the files that a running node writes continuously. A failed start may also write to them.
    private static final String VOLATILE =
            "(agent|audit|home/pending-snapshots|home/unflushed|ledger|load|session-logs)/.*|store/last-seen\\.jsonl";

    private final List<JsonNode> sessions = new ArrayList<>();
    /// The tokens of the users who have not been removed, by user name.
    private final Map<String, String> validTokens = new HashMap<>();

    private final List<String> tokensOfRemovedUsers = new ArrayList<>();
    private RunningCarrel carrel;
    private SimpleHttp http;

    @Test
    void a_failed_upgrade_changes_nothing_and_going_back_restores_no_removed_user() throws Exception {
        try (RunningCarrel node = RunningCarrel.prepared("apps:\n  desk: " + StubApp.settings("files: true, "));
                SimpleHttp client = new SimpleHttp(node.portal())) {
            carrel = node;
            http = client;
            carrel.program = OLDER;
            carrel.startAgain();
            for (String name : List.of("kim", "lea", "max")) addUser(name);
            PublishClient publisher = PublishClient.of(carrel, "admin");
            String app = publisher.create("report");
            publisher.publish(app, Map.of("manifest.json", PublishClient.manifest("static"), "index.html", "text"));
            assertSessionsAndTokensWork();
            Path thesis = Files.writeString(carrel.state().resolve("n/homes/ada/thesis"), "chapter 1");

            boolean hasStore = Files.exists(carrel.state().resolve("n/store/users.jsonl"));
            upgradeFailsAfterItHasImportedTheState();
            // The second upgrade must not use what the first one imported.
            removeUser("kim");
            assertSessionsAndTokensWork();

            carrel.upgrade();
            removeUser("lea");
            assertSessionsAndTokensWork();

            if (hasStore) goBackAndUpgradeAgain();
            else {
                olderVersionCannotTakeOver();
                assertSessionsAndTokensWork();
                olderVersionCannotStart();
            }
            assertSessionsAndTokensWork();
            assertThat(thesis).hasContent("chapter 1");
            assertThat(publisher.liveStatus(app).get("version").asInt()).isOne();
        }
    }

    /// Makes an upgrade fail by occupying the Maat API's port. Carrel opens that port late in its startup, after it
    /// has read all stored data.
    private void upgradeFailsAfterItHasImportedTheState() throws Exception {
        Path file = carrel.state().resolve("carrel.yaml");
        String settings = Files.readString(file);
        Map<String, String> before = storedFiles();
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.writeString(
                    file, settings + "faces: {maat: {listen: \"127.0.0.1:%d\"}}\n".formatted(occupied.getLocalPort()));
            CommandResult failed = printed("the failed upgrade", carrel.tryUpgrade());
            assertThat(failed.status()).isNotZero();
            assertThat(failed.output()).contains("taking over", Integer.toString(occupied.getLocalPort()));
        } finally {
            Files.writeString(file, settings);
        }
        assertThat(carrel.health()).isEqualTo(200);
        assertThat(ProcessHandle.of(carrel.pid())).isPresent();
        assertThat(compacted(storedFiles())).containsAllEntriesOf(compacted(before));
    }

    private void goBackAndUpgradeAgain() throws Exception {
        carrel.trackSuccessor(printed("the older version's upgrade", carrel.tryUpgradeTo(OLDER))
                .output());
        removeUser("max");
        assertSessionsAndTokensWork();
        carrel.upgrade();
    }

    private void olderVersionCannotTakeOver() throws Exception {
        Map<String, String> before = storedFiles();
        CommandResult refused = printed("the older version's upgrade", carrel.tryUpgradeTo(OLDER));
        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).contains("Nothing was changed");
        assertThat(ProcessHandle.of(carrel.pid())).isPresent();
        assertThat(storedFiles()).isEqualTo(before);
    }

    private void olderVersionCannotStart() throws Exception {
        carrel.stop();
        Map<String, String> before = storedFiles();
        int earlierOutput = carrel.outputText().length();
        Process older = carrel.spawn();
        try {
            assertThat(older.waitFor(2, TimeUnit.MINUTES))
                    .as("the older version exits")
                    .isTrue();
        } finally {
            older.destroyForcibly();
        }
        CommandResult refused = printed(
                "the older version's start",
                new CommandResult(older.exitValue(), carrel.outputText().substring(earlierOutput)));
        Map<String, String> after = storedFiles();
        carrel.program = List.of();
        carrel.startAgain();
        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).contains("auth/");
        assertThat(after).isEqualTo(before);
    }

    /// Checks all sessions and tokens. Also starts one more session, using the token that the older version
    /// created.
    private void assertSessionsAndTokensWork() throws Exception {
        sessions.add(carrel.start("ada", "desk", "s" + sessions.size()));
        for (JsonNode session : sessions) {
            String id = session.get("id").asText();
            assertThat(carrel.awaitState("ada", id, "ready").get("pid")).isEqualTo(session.get("pid"));
            assertThat(carrel.raw("ada", id, "GET", "/", "")).isEqualTo("ok");
        }
        for (String token : validTokens.values()) assertThat(statusWith(token)).isEqualTo(200);
        for (String token : tokensOfRemovedUsers) assertThat(statusWith(token)).isEqualTo(401);
    }

    private int statusWith(String token) throws Exception {
        return http.send("GET", "/api/v1/me", SimpleHttp.bearer(token), "").statusCode();
    }

    private void addUser(String name) throws Exception {
        asAdministrator("POST", "", Json.text(Map.of("user", name, "password", RunningCarrel.PASSWORD)));
        validTokens.put(name, carrel.token(name));
    }

    private void removeUser(String name) throws Exception {
        asAdministrator("DELETE", "/" + name, "");
        tokensOfRemovedUsers.add(validTokens.remove(name));
    }

    private void asAdministrator(String method, String path, String body) throws Exception {
        HttpResponse<String> response =
                http.send(method, "/api/v1/users" + path, SimpleHttp.basic("admin", RunningCarrel.PASSWORD), body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    }

    /// The contents of the files in the state directory, by their relative paths.
    private Map<String, String> storedFiles() throws IOException {
        Path state = carrel.state().resolve("n");
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(state)) {
            for (Path file : all.toList()) {
                String name = state.relativize(file).toString();
                if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && !name.matches(VOLATILE))
                    files.put(name, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return files;
    }

    /// Keeps the last line for each key in the store's logs. Every start compacts the log of published apps in the
    /// background, even a start that then fails (`PublishedAppStore.tidy`).
    /// The records are parsed, because each process writes the fields of a map in its own order.
    private static Map<String, Object> compacted(Map<String, String> files) throws IOException {
        Map<String, Object> result = new TreeMap<>(files);
        for (var file : files.entrySet()) {
            if (!file.getKey().matches("store/[^/]+\\.jsonl")) continue;
            Map<String, JsonNode> records = new TreeMap<>();
            for (String line : file.getValue().lines().toList()) {
                JsonNode record = Json.readTree(line.getBytes(StandardCharsets.ISO_8859_1));
                records.put(record.required("key").asText(), record);
            }
            result.put(file.getKey(), records);
        }
        return result;
    }

    private static CommandResult printed(String what, CommandResult result) {
        System.out.printf("---- %s exited with status %d:%n%s", what, result.status(), result.output());
        return result;
    }
}
