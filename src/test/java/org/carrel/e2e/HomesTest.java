package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.peer.membership.MemberProcesses;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Tests home directories with two Carrel processes started as root. Each node has its own home storage, and each user
/// has a separate UID. The tests share the nodes, so no test assumes where a home is. The test that removes a
/// disk runs last.
@Tag("slow")
@Needs(Needs.Thing.ROOT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HomesTest {
    private static final String NET = MemberProcesses.loopbackPrefix();

    private final List<RunningCarrel> running = new ArrayList<>();
    private Path key;
    private Path hello;
    private RunningCarrel first;
    private RunningCarrel second;

    @BeforeAll
    void open() throws Exception {
        Path above = Files.createTempDirectory("ck");
        // Sessions run under their own UIDs and must be able to read the JAR.
        Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
        hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), above.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        Files.setPosixFilePermissions(
                Files.createDirectory(above.resolve("survey")), PosixFilePermissions.fromString("rwxr-xr-x"));
        key = above.resolve("key");
        ClusterKey.create(key, new ClusterName("lab"), Instant.now());
        first = start(1);
        second = start(2);
    }

    @BeforeEach
    void awaitIdleCluster() throws Exception {
        RunningCarrel.await("n1 sees n2", () -> first.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
        RunningCarrel.await("n2 sees n1", () -> second.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
        for (JsonNode session : first.get("admin", "/api/v1/sessions?all=true").path("items")) {
            if (session.path("state").asText().equals("ended")) continue;
            String id = session.get("id").asText();
            first.send("admin", "DELETE", "/api/v1/sessions/" + id, "");
            first.awaitState("admin", id, "ended");
        }
    }

    @AfterAll
    void close() throws Exception {
        for (RunningCarrel carrel : running) carrel.close();
        try (Stream<Path> all = Files.walk(key.getParent())) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }

    @Test
    @Order(1)
    @Needs(Needs.Thing.RSYNC)
    void a_user_whose_home_node_dies_continues_from_a_replica() throws Exception {
        JsonNode one = first.start("ada", "desk", "one");
        String old = one.get("node").asText();
        RunningCarrel dead = old.equals("n1") ? first : second;
        RunningCarrel alive = dead == first ? second : first;
        awaitLogLine(dead, "ada", one, "1 beginnings here");
        useStorage(old, alive);
        // Wait for two replications, because the second one started after the session wrote its file. A node that
        // responds slowly reports no replicas.
        Set<String> copied = new HashSet<>();
        await("there is a copy, and then another", () -> {
            JsonNode replicas = home(alive, "ada").path("replicas");
            if (replicas.size() == 1) copied.add(replicas.get(0).get("at").asText());
            return copied.size() > 1;
        });
        String restore = "/api/v1/homes/ada/restore";
        assertThat(alive.send("ada", "POST", restore, "{}").statusCode())
                .as("its machine answers")
                .isEqualTo(409);

        dead.kill9();
        Files.writeString(dead.state().resolve("n/homes/ada/late"), "written after the last copy");
        await("it is silent", () -> home(alive, "ada").has("silentSince"));
        assertThat(alive.send("ben", "POST", restore, "{}").statusCode()).isEqualTo(404);
        HttpResponse<String> restored = alive.send("ada", "POST", restore, "{}");
        assertThat(restored.statusCode()).as(restored.body()).isEqualTo(200);
        awaitLogLine(alive, "ada", alive.start("ada", "desk", "two"), "2 beginnings here");

        assertThat(alive.send("admin", "POST", "/api/v1/homes/_data.survey/restore", "{}")
                        .statusCode())
                .isEqualTo(200);
        awaitLogLine(alive, "ada", alive.start("ada", "survey", "three"), "3 responses");

        dead.startAgain();
        await(
                "it knows where the home is",
                () -> !home(dead, "ada").path("node").asText().equals(old));
        Path home = alive.state().resolve("n/homes/ada");
        assertThat(folders(home)).as("a session works with the old files").isEmpty();
        dead.send("ada", "DELETE", "/api/v1/sessions/" + one.get("id").asText(), "");
        await("the rest has come", () -> folders(home).size() == 1);
        assertThat(folders(home).getFirst().resolve("late")).hasContent("written after the last copy");
        assertThat(home.resolve("here")).hasContent("x\nx");
    }

    @Test
    @Order(2)
    void a_users_files_are_on_one_machine_and_are_moved_as_a_whole() throws Exception {
        JsonNode started = first.start("ben", "desk", "one");
        String home = started.get("node").asText();
        String other = home.equals("n1") ? "n2" : "n1";
        RunningCarrel there = home.equals("n1") ? first : second;
        RunningCarrel elsewhere = there == first ? second : first;
        await(
                "the other node knows the home",
                () -> home(elsewhere, "ben").path("node").asText().equals(home));
        JsonNode two = elsewhere.start("ben", "desk", "two");
        assertThat(two.get("node").asText()).isEqualTo(home);
        awaitLogLine(there, "ben", started, "1 beginnings here");
        awaitLogLine(there, "ben", two, "2 beginnings here");

        String move = "/api/v1/homes/ben/move";
        String to = "{\"to\":\"" + other + "\"}";
        assertThat(first.send("ben", "POST", move, to).statusCode()).isEqualTo(403);
        HttpResponse<String> inUse = first.send("admin", "POST", move, to);
        assertThat(inUse.statusCode()).as(inUse.body()).isEqualTo(409);
        for (JsonNode session : List.of(started, two)) {
            String path = "/api/v1/sessions/" + session.get("id").asText();
            there.send("ben", "DELETE", path, "");
            there.awaitState("ben", session.get("id").asText(), "ended");
        }
        await("a move begins", () -> first.send("admin", "POST", move, to).statusCode() == 202);
        await(
                "it is over",
                () -> first.get("admin", "/api/v1/homes/ben")
                        .path("moveState")
                        .asText()
                        .equals("done"));
        await(
                "the old home knows",
                () -> home(there, "ben").path("node").asText().equals(other));

        // Use the gateway of the former home node, which has learned about the move.
        JsonNode three = there.start("ben", "desk", "three");
        assertThat(three.get("node").asText()).isEqualTo(other);
        awaitLogLine(elsewhere, "ben", three, "3 beginnings here");
    }

    @Test
    @Order(3)
    @Needs(Needs.Thing.RSYNC)
    void a_start_moves_the_home_away_from_a_drained_node() throws Exception {
        AssignmentScenarioTest.upload(first, "ben", ".cache/index", "not in any replica");
        String drained = home(first, "ben").path("node").asText();
        RunningCarrel other = drained.equals("n1") ? second : first;
        RunningCarrel.drain(running, drained);
        try {
            QueuedStart start = QueuedStart.request(first, "ben", "desk");
            assertThat(start.node()).isNotEqualTo(drained);
            first.awaitState("ben", start.id(), "ready");
            assertThat(other.state().resolve("n/homes/ben/.cache/index")).hasContent("not in any replica");
        } finally {
            first.send("admin", "POST", "/api/v1/nodes/" + drained + "/undrain", "");
        }
    }

    @Test
    @Order(4)
    @Needs(Needs.Thing.RSYNC)
    void a_home_that_is_missing_after_a_restart_is_recovered_before_the_next_session() throws Exception {
        JsonNode one = first.start("admin", "desk", "one");
        RunningCarrel repaired = one.get("node").asText().equals("n1") ? first : second;
        RunningCarrel holder = repaired == first ? second : first;
        awaitLogLine(repaired, "admin", one, "1 beginnings here");
        repaired.send("admin", "DELETE", "/api/v1/sessions/" + one.get("id").asText(), "");
        repaired.awaitState("admin", one.get("id").asText(), "ended");
        Path replica = holder.state().resolve("n/homes/.replica.admin/files/here");
        await("the file is replicated", () -> Files.exists(replica));

        repaired.kill9();
        Files.move(repaired.state().resolve("n/homes"), repaired.state().resolve("the broken disk"));
        repaired.startAgain();
        // The first requests may be refused while the home is being recovered, but none may start an empty home.
        String session = "{\"app\":\"desk\",\"name\":\"two\"}";
        await(
                "a session starts",
                () -> repaired.send("admin", "POST", "/api/v1/sessions", session)
                                .statusCode()
                        == 201);
        Path here = holder.state().resolve("n/homes/admin/here");
        await(
                "the session sees the old file",
                () -> Files.exists(here) && Files.readString(here).equals("x\nx\n"));
        // The homes from the other tests may be recovered too, so the alert must name this user.
        Pattern alert = Pattern.compile("files of [^\"]*admin[^\"]* were recovered from the replica");
        await(
                "the other node tells administrators",
                () -> alert.matcher(holder.get("admin", "/api/v1/troubles").toString())
                        .find());
    }

    /// Makes two users write to an app's storage on `node`, and waits until the other node has a replica.
    private static void useStorage(String node, RunningCarrel other) throws Exception {
        JsonNode bens = other.startAt(node, "ben", "survey", "one");
        JsonNode adas = other.start("ada", "survey", "two");
        assertThat(adas.get("node").asText()).isEqualTo(node);
        other.send("ben", "DELETE", "/api/v1/sessions/" + bens.get("id").asText(), "");
        Path replica = other.state().resolve("n/homes/.replica._data.survey/files/all");
        await("the storage is replicated", () -> replica.toFile().length() == "x\nx\n".length());

        String written = "/api/v1/apps/survey/written-files";
        await(
                "the other node lists the file",
                () -> other.get("admin", written).toString().contains("note"));
        String archive = other.get("admin", written).at("/items/0/url").asText();
        assertThat(other.send("admin", "GET", archive, "").body())
                .startsWith("PK")
                .contains("note");
    }

    private static List<Path> folders(Path home) throws IOException {
        try (Stream<Path> all = Files.list(home)) {
            return all.filter(path -> path.getFileName().toString().startsWith("from n"))
                    .toList();
        }
    }

    private static JsonNode home(RunningCarrel carrel, String user) throws Exception {
        return carrel.get(user, "/api/v1/homes/" + user);
    }

    private static void awaitLogLine(RunningCarrel carrel, String user, JsonNode session, String line)
            throws Exception {
        String log = "/api/v1/sessions/" + session.get("id").asText() + "/logs";
        await(line, () -> carrel.send(user, "GET", log, "").body().contains(line));
    }

    private interface Condition {
        boolean holds() throws Exception;
    }

    private static void await(String what, Condition condition) throws Exception {
        RunningCarrel.await(what, () -> {
            try {
                return condition.holds();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private RunningCarrel start(int number) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        RunningCarrel carrel =
                RunningCarrel.up("""
                node: {name: n%1$d}
                homes: {replicas: {every: 2s, free-percent: 0}}
                cluster: {key: %2$s, address: %3$s%1$d, peers: [%3$s1, %3$s2]}
                apps:
                  survey:
                    kind: web
                    storage: true
                    path: %6$s
                    command: [sh, -c, 'echo x | tee note >> "$CARREL_DATA_DIR/all"; test -e ~/all || echo $(wc -l < "$CARREL_DATA_DIR/all") responses; exec "$@"',
                              survey, %4$s, -Xmx64m, -cp, %5$s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                  desk:
                    kind: web
                    files: true
                    command: [sh, -c, 'echo x >> ~/here; echo $(wc -l < ~/here) beginnings here; exec "$@"', desk,
                        %4$s, -Xmx64m, -cp, %5$s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                """.formatted(number, key, NET, java, hello, hello.resolveSibling("survey")));
        running.add(carrel);
        return carrel;
    }
}
