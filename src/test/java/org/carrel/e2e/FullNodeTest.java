package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.launch.Cgroup;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fills a node that has default settings and runs in a cgroup, and then lets all sessions grow at once.
@Needs({Thing.ROOT, Thing.PERL, Thing.CGROUPS})
@LongScenario("full-node")
class FullNodeTest {
    private static final int GIBIBYTES = Integer.getInteger("carrel.gibibytes", 3);
    private static final Duration MAX_RESPONSE_TIME = Duration.ofSeconds(5);
    /// A small editor, and a kernel that holds 100 MB. The kernel takes 800 MB more when the file `grow` appears.
    private static final String NOTEBOOK = """
            cd "${0%/*}"
            {
              perl -e '$| = 1; vec($data, 1e8, 8) = 1; print "kernel started\\n"; sleep 1 until -e "grow";
                vec($more, 8e8, 8) = 1; print "kernel grew\\n"; sleep'
              echo kernel died
            } &
            exec perl taker.pl "$1"
            """;
    private static final String SETTINGS = """
            apps:
              shared: {kind: web, command: [sh, %1$s, "{socket}"], per-user: 100}
              guaranteed: {kind: web, command: [sh, %1$s, "{socket}"], memory: 1G}
            """;

    @TempDir
    Path directory;

    private RunningCarrel carrel;
    private long slowestNanos;

    @Test
    void the_portal_and_a_guarantee_survive_and_every_kill_is_explained() throws Exception {
        Files.setAttribute(directory, "unix:mode", 0755);
        Files.copy(Path.of("src/test/resources/machine/taker.pl"), directory.resolve("taker.pl"));
        carrel = RunningCarrel.prepared(SETTINGS.formatted(Files.writeString(directory.resolve("notebook"), NOTEBOOK)));
        Cgroup own = Cgroup.ofProcess(ProcessHandle.current().pid(), "").orElseThrow();
        assertThat(own.isV1()).as("this scenario requires cgroup v1").isTrue();
        Path server = Files.createDirectory(own.directory().resolve(directory.getFileName()));
        try (var _ = carrel) {
            for (String limit : List.of("memory.limit_in_bytes", "memory.memsw.limit_in_bytes"))
                Files.writeString(server.resolve(limit), GIBIBYTES + "G");
            // The pid 0 moves the writing process.
            Files.writeString(server.resolve("cgroup.procs"), "0");
            try {
                carrel.startAgain();
            } finally {
                Files.writeString(own.directory().resolve("cgroup.procs"), "0");
            }
            growAtOnce(carrel.start("ben", "guaranteed", "default").path("id").asText(), fillNode());
            assertThat(new Cgroup(server).counters().orElseThrow().kills())
                    .as("kills of Carrel")
                    .isZero();
        } finally {
            Await.until("Carrel has exited", () -> new Cgroup(server).pids().isEmpty());
            try (Stream<Path> all = Files.walk(server)) {
                for (Path group : all.filter(Files::isDirectory).toList().reversed()) Files.delete(group);
            }
        }
    }

    private List<String> fillNode() throws Exception {
        List<String> sessions = new ArrayList<>();
        while (true) {
            var response = carrel.requestSession("ada", "{\"app\":\"shared\",\"name\":\"s" + sessions.size() + "\"}");
            if (response.statusCode() / 100 != 2) {
                assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
                assertThat(sessions).as(response.body()).hasSizeGreaterThan(2 * GIBIBYTES);
                return sessions;
            }
            String id = carrel.json(response.body()).path("id").asText();
            carrel.awaitState("ada", id, "ready");
            Await.until("the kernel starts", () -> log(id).contains("kernel started"));
            assertThat(carrel.raw("ada", id, "GET", "/", "")).isEqualTo("ok");
            sessions.add(id);
        }
    }

    private void growAtOnce(String guaranteed, List<String> shared) throws Exception {
        Files.createFile(directory.resolve("grow"));
        awaitGrowth(guaranteed);
        for (String id : shared) awaitGrowth(id);

        int kills = 0;
        for (String id : shared) {
            assertThat(carrel.raw("ada", id, "GET", "/", "")).as("the editor").isEqualTo("ok");
            if (!log(id).contains("kernel died")) continue;
            kills++;
            Await.until("the kill is reported", () -> kill(id).isObject());
            assertThat(kill(id).toString()).contains("all sessions together reached their limit");
        }
        System.out.printf(
                "full node: %d sessions, %d kills, slowest response %d ms%n",
                shared.size(), kills, slowestNanos / 1_000_000);
        assertThat(kills).isBetween(1, shared.size() - 1);
        assertThat(log(guaranteed)).doesNotContain("kernel died", "killed");
        assertThat(Duration.ofNanos(slowestNanos)).isLessThan(MAX_RESPONSE_TIME);
        assertThat(carrel.get("admin", "/api/v1/troubles").toString()).contains("ran out of memory");
    }

    private void awaitGrowth(String id) throws Exception {
        Await.until("the kernel grows or dies", Duration.ofMinutes(5), () -> {
            long startNanos = System.nanoTime();
            assertThat(carrel.send("ben", "GET", "/api/v1/apps", "").statusCode())
                    .isEqualTo(200);
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - startNanos);
            return log(id).matches("(?s).*kernel (grew|died).*");
        });
    }

    private JsonNode kill(String id) throws Exception {
        return carrel.get("ada", "/api/v1/sessions/" + id).path("outOfMemory");
    }

    private String log(String id) throws Exception {
        return Files.readString(carrel.state().resolve("n/boxes", id, "log"));
    }
}
