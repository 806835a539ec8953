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
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Fills a node that has default settings and runs in a cgroup, and then lets all sessions grow at once, or adds
/// runs and builds.
@Needs({Thing.ROOT, Thing.PERL, Thing.R, Thing.CGROUPS})
@LongScenario("full-node")
class FullNodeTest {
    private static final int GIBIBYTES = Integer.getInteger("carrel.gibibytes", 3);
    private static final int SCRIPT_MEGABYTES = 80 * GIBIBYTES;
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
            publishing: {users: [ada]}
            apps:
              shared: {kind: web, command: [sh, %1$s, "{socket}"], per-user: 100}
              guaranteed: {kind: web, command: [sh, %1$s, "{socket}"], memory: 1G}
            """;

    @TempDir
    Path directory;

    private RunningCarrel carrel;
    private Cgroup own;
    private Path server;
    private long slowestNanos;

    @Test
    void the_portal_and_a_guarantee_survive_and_every_kill_is_explained() throws Throwable {
        onSmallServer(() -> growAtOnce(
                carrel.start("ben", "guaranteed", "default").path("id").asText(), fillNode()));
    }

    @Test
    void six_memory_hungry_runs_and_builds_on_a_full_node_kill_no_session() throws Throwable {
        onSmallServer(this::runAndBuild);
    }

    /// Five of the scripts fit in the free memory one at a time. The last one does not fit at all.
    private void runAndBuild() throws Exception {
        var scripts = new HungryScripts(carrel, directory.resolve("gate"));
        for (int i = 0; i < 4; i++) scripts.publish(i < 2 ? "ada" : "admin", "report" + i, SCRIPT_MEGABYTES);
        List<String> sessions = fillNode();
        long before = committedBytes();
        List<HungryScripts.Work> all = new ArrayList<>(List.of(scripts.run("ada", "report0")));
        all.getFirst().awaitLog("memory taken");
        carrel.kill9();
        startInCgroup();
        for (int i = 1; i < 4; i++) all.add(scripts.run(i < 2 ? "ada" : "admin", "report" + i));
        all.add(scripts.build("large", SCRIPT_MEGABYTES));
        all.add(scripts.build("huge", 700 * GIBIBYTES));
        List<String> logs = new ArrayList<>();
        for (var work : all) logs.add(work.awaitLog("Waiting for memory|memory taken|exceeded"));
        Await.until("the run is charged", () -> committedBytes() - before >= SCRIPT_MEGABYTES * 800_000L);
        long charged = committedBytes() - before;
        scripts.openGate();
        List<String> errors = new ArrayList<>();
        for (var work : all) errors.add(work.awaitEnd());

        int kills = 0;
        for (String id : sessions) if (log(id).contains("kernel died") || kill(id).isObject()) kills++;
        System.out.printf(
                "runs and builds: %d sessions, %d kills, %d MiB charged%n", sessions.size(), kills, charged >> 20);
        assertThat(kills).as("sessions that lost a process").isZero();
        for (String id : sessions)
            assertThat(carrel.raw("ada", id, "GET", "/", "")).isEqualTo("ok");
        assertThat(logs.subList(1, 6)).allMatch(it -> it.contains("Waiting for memory"));
        assertThat(carrel.json(logs.get(1)).path("waiting").asText()).contains("Waiting for memory");
        assertThat(charged)
                .as("the charge of the resumed run")
                .isBetween(SCRIPT_MEGABYTES * 800_000L, SCRIPT_MEGABYTES * 2_000_000L);
        assertThat(errors.subList(0, 5)).containsOnly("");
        assertThat(errors.getLast()).contains("too little free memory");
        Await.until("the charge is released", () -> committedBytes() < before + (100L << 20));
    }

    private long committedBytes() throws Exception {
        return carrel.get("admin", "/api/v1/nodes")
                .findPath("committedMemoryBytes")
                .asLong();
    }

    private void onSmallServer(Executable scenario) throws Throwable {
        Files.setAttribute(directory, "unix:mode", 0755);
        Files.copy(Path.of("src/test/resources/machine/taker.pl"), directory.resolve("taker.pl"));
        carrel = RunningCarrel.prepared(SETTINGS.formatted(Files.writeString(directory.resolve("notebook"), NOTEBOOK)));
        own = Cgroup.ofProcess(ProcessHandle.current().pid(), "").orElseThrow();
        assertThat(own.isV1()).as("this scenario requires cgroup v1").isTrue();
        server = Files.createDirectory(own.directory().resolve(directory.getFileName()));
        try (var _ = carrel) {
            for (String limit : List.of("memory.limit_in_bytes", "memory.memsw.limit_in_bytes"))
                Files.writeString(server.resolve(limit), GIBIBYTES + "G");
            startInCgroup();
            scenario.execute();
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

    private void startInCgroup() throws Exception {
        // The pid 0 moves the writing process.
        Files.writeString(server.resolve("cgroup.procs"), "0");
        try {
            carrel.startAgain();
        } finally {
            Files.writeString(own.directory().resolve("cgroup.procs"), "0");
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
