package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.carrel.base.json.Json;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the usage ledger of a real run with the launcher's log and the kernel's process table. During the run,
/// sessions start and stop, one session exits unexpectedly, and Carrel is killed and restarted. Use
/// `-Dcarrel.seconds=600` for the long run.
@Tag("slow")
@Needs({Thing.POSTGRES, Thing.PERL})
class LedgerRunTest {
    private static final Duration RUN = Duration.ofSeconds(Integer.getInteger("carrel.seconds", 8));
    /// Whether to assert tight timing tolerances. Only the long run does so, because it has the machine to itself.
    private static final boolean TIMED = Integer.getInteger("carrel.seconds") != null;

    private static final long BETWEEN_STARTS = 1;
    private static final String SUMS =
            "select subject, sum(ended - began) / 1000.0 from spell where state <> 'waiting' group by subject";
    /// The interval, in seconds, at which an agent checks whether a session's process has exited by itself.
    private static final double POLL_SECONDS = 1;

    /// The rounding error of the timestamps in the ledger and the log, in seconds.
    private static final double ROUNDING = 0.005;

    /// One observed session.
    /// @param lastSeen when the session's process was last seen alive; it is polled every few milliseconds
    private record Run(String session, String user, long pid, Instant asked, CompletableFuture<Instant> lastSeen) {}

    private final List<Run> runs = new ArrayList<>();

    @Test
    void sqlite_and_postgresql_both_record_the_actual_run_time_of_each_session() throws Exception {
        try (Postgres postgres = Postgres.open();
                RunningCarrel carrel = carrel(postgres)) {
            runWorkload(carrel);
            carrel.stop();
            Map<String, JsonNode> started = lines(carrel, "session process started");
            Map<String, JsonNode> ended = lines(carrel, "session ended");
            Map<String, Double> written = sums("jdbc:sqlite:" + carrel.state().resolve("n/ledger/ledger.db"), "", "");
            assertThat(sums(postgres.url(), Postgres.USER, Postgres.PASSWORD)).isEqualTo(written);
            Map<String, Double> byUser = new TreeMap<>();
            double all = 0;
            for (Run run : runs) {
                JsonNode start = started.get(run.session());
                double surely = seconds(time(start), run.lastSeen().get(1, TimeUnit.MINUTES));
                double atMost = seconds(run.asked(), time(ended.get(run.session())));
                double ran = surely + start.get("took_ms").asLong() / 1000.0;
                all += ran;
                System.out.printf("%s ran %.3f s and has %.3f s%n", run.session(), ran, written.get(run.session()));
                double late = run == runs.getLast() ? POLL_SECONDS : 0;
                assertThat(written.get(run.session()))
                        .as(run.toString())
                        .isBetween(surely - ROUNDING, atMost + ROUNDING);
                if (TIMED)
                    assertThat(written.get(run.session())).as(run.toString()).isBetween(ran - 1, ran + 1 + late);
                byUser.merge(run.user(), written.get(run.session()), Double::sum);
            }
            double sum = byUser.values().stream().mapToDouble(it -> it).sum();
            System.out.printf("%d sessions ran %.3f s and have %.3f s%n", runs.size(), all, sum);
            if (TIMED) assertThat(sum).isCloseTo(all, within(POLL_SECONDS + 0.05 * runs.size()));
            carrel.startAgain();
            for (JsonNode line : carrel.get("admin", "/api/v1/usage").path("items"))
                assertThat(line.path("bootingSeconds").asDouble()
                                + line.path("usedSeconds").asDouble()
                                + line.path("idleSeconds").asDouble())
                        .as(line.toString())
                        .isEqualTo(byUser.remove(line.path("name").asText()), within(0.01));
            assertThat(byUser).isEmpty();
        }
    }

    private static RunningCarrel carrel(Postgres postgres) throws Exception {
        RunningCarrel carrel = RunningCarrel.prepared("""
                log: json
                ledger: {database: "%s", user: %s, password-file: password}
                apps:
                  files: {kind: web, command: [python3, -m, http.server, --bind, 127.0.0.1, "{port}"]}
                """.formatted(postgres.url(), Postgres.USER));
        Files.writeString(carrel.state().resolve("password"), Postgres.PASSWORD + "\n");
        carrel.startAgain();
        return carrel;
    }

    private void runWorkload(RunningCarrel carrel) throws Exception {
        long sessions = RUN.toSeconds() / BETWEEN_STARTS;
        for (int i = 0; i < sessions; i++) {
            startSession(carrel, i % 2 == 0 ? "ada" : "ben", "s" + i);
            if (i >= 2) stop(carrel, runs.get(i - 2));
            if (i == sessions / 2) {
                // A crash may lose a stop request that was acknowledged just before it.
                for (Run stopped : runs.subList(0, i - 1)) awaitEndWritten(carrel, stopped);
                carrel.kill9();
                carrel.startAgain();
            }
            TimeUnit.SECONDS.sleep(BETWEEN_STARTS);
        }
        ProcessHandle.of(runs.getLast().pid()).orElseThrow().destroyForcibly();
        List<Run> left = runs.subList(runs.size() - 2, runs.size());
        stop(carrel, left.getFirst());
        for (Run run : runs) awaitEndWritten(carrel, run);
    }

    private static void awaitEndWritten(RunningCarrel carrel, Run run) throws Exception {
        RunningCarrel.await(
                "the end of " + run,
                () -> carrel.outputText()
                        .lines()
                        .anyMatch(line -> line.contains("\"session ended\"") && line.contains(run.session())));
    }

    private void startSession(RunningCarrel carrel, String user, String name) throws Exception {
        Instant asked = Instant.now();
        JsonNode session = carrel.start(user, "files", name);
        long pid = session.get("pid").asLong();
        CompletableFuture<Instant> lastSeen = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> {
            Instant seen = asked;
            for (Instant now = Instant.now(); isRunning(pid); now = Instant.now()) {
                seen = now;
                LockSupport.parkNanos(10_000_000);
            }
            lastSeen.complete(seen);
        });
        runs.add(new Run(session.get("id").asText(), user, pid, asked, lastSeen));
    }

    private static void stop(RunningCarrel carrel, Run run) throws Exception {
        carrel.send("admin", "DELETE", "/api/v1/sessions/" + run.session(), "");
    }

    /// Returns whether the process exists and is not a zombie.
    private static boolean isRunning(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2) != 'Z';
        } catch (IOException gone) {
            return false;
        }
    }

    /// Returns the log entries with the given message, by session ID.
    private static Map<String, JsonNode> lines(RunningCarrel carrel, String message) throws IOException {
        Map<String, JsonNode> lines = new HashMap<>();
        for (String text : Files.readAllLines(carrel.output())) {
            if (!text.contains('"' + message + '"')) continue;
            JsonNode line = Json.readTree(text.getBytes(StandardCharsets.UTF_8));
            lines.put(line.get("session").asText(), line);
        }
        return lines;
    }

    private static Instant time(JsonNode line) {
        return Instant.parse(line.get("time").asText());
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toMillis() / 1000.0;
    }

    private static Map<String, Double> sums(String url, String user, String password) throws SQLException {
        Map<String, Double> sums = new TreeMap<>();
        try (Connection connection = DriverManager.getConnection(url, user, password);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(SUMS)) {
            while (rows.next()) sums.put(rows.getString(1), rows.getDouble(2));
        }
        return sums;
    }
}
