package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Compares a start that moves a large home to its replica with a start that does not, on the defaults of a new
/// installation. The parameter `files` is the size of the home. All nodes share one disk and its cache.
@LongScenario("balance")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.PERL, Thing.RSYNC})
class LargeHomeMoveTest {
    private static final int FILES = Integer.getInteger("carrel.files", 50_000);
    private static final int FILE_BYTES = 20_000;
    private static final long HOME_BYTES = (long) FILES * FILE_BYTES;
    private static final int FILES_PER_FOLDER = 100;
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);
    /// The default bandwidth allows the first copy of a gigabyte in 48 seconds.
    private static final Duration FIRST_COPY_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration UNSHARING_TIMEOUT = Duration.ofMinutes(4);
    private static final String USER = SeededState.name(0);
    private static final String NOTES = "notes.txt";
    private static final String DRAFT = "the first draft";

    /// @param took the time until the session was ready
    /// @param sentBytes everything that the nodes sent to each other meanwhile, including TLS and TCP
    private record Start(String node, Duration took, long sentBytes) {}

    @Test
    @Timeout(1200)
    void a_start_with_a_move_sends_only_the_difference_and_takes_little_longer() throws Exception {
        try (ThreeMachines machines = new ThreeMachines(0)) {
            new SeededState(1, 1, 0).writeWithHomesOnFirstNode(machines, (_, home) -> writeFiles(home));
            // Without the optimizing compiler, which production uses, TLS between the nodes is far slower.
            for (RunningCarrel node : machines.nodes()) {
                node.program = ProgramJar.withScript(ProgramJar.java());
                node.program.remove("-XX:TieredStopAtLevel=1");
            }
            machines.startFirstNodeLast();
            machines.awaitReplicas(1, FIRST_COPY_TIMEOUT);
            RunningCarrel gateway = machines.node(2);
            JsonNode replica = home(gateway).at("/replicas/0/node");
            // The move would otherwise have to flush what this test has written.
            ThreeMachines.run("sync", "--file-system", gateway.state());
            // The first start loads classes, which would make the move look cheaper.
            startAndStop(machines, gateway);
            Start plain = startAndStop(machines, gateway);
            RunningCarrel.drain(machines.nodes(), "n1");
            Start moved = startAndStop(machines, gateway);
            JsonNode move = home(gateway);

            System.out.println("| start | files | MB | seconds | kB between the nodes | share of the home |");
            print("without a move", plain);
            print("with a move", moved);
            System.out.println("the move: " + move);

            assertThat(plain.node()).isEqualTo("n1");
            assertThat(moved.node()).as("the node with the replica").isEqualTo(replica.asText());
            Path home = machines.home(Integer.parseInt(moved.node().substring(1)), USER);
            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(move.path("moveState").asText()).isEqualTo("done");
            softly.assertThat(move.path("moveBytes").asLong())
                    .as("the bytes that the move has counted")
                    .isPositive()
                    .isLessThan(HOME_BYTES / 100);
            softly.assertThat(moved.sentBytes())
                    .as("the bytes between the nodes")
                    .isLessThan(HOME_BYTES / 100);
            if (Timings.ARE_CHECKED)
                softly.assertThat(moved.took().minus(plain.took()))
                        .as("the time that the move adds")
                        .isLessThanOrEqualTo(MAX_DELAY);
            softly.check(() -> checkEarlierVersion(gateway, home, moved.node()));
            softly.check(() -> checkFiles(home));
            softly.assertAll();
        }
    }

    private static void writeFiles(Path home) throws IOException {
        for (int file = 0; file < FILES; file++) {
            if (file % FILES_PER_FOLDER == 0)
                Files.createDirectory(path(home, file).getParent());
            Files.write(path(home, file), content(file));
        }
        Files.writeString(home.resolve(NOTES), DRAFT);
    }

    private static Path path(Path home, int file) {
        return home.resolve("folder" + file / FILES_PER_FOLDER).resolve("file" + file);
    }

    /// Random bytes are neither sparse nor compressible.
    private static byte[] content(int file) {
        byte[] bytes = new byte[FILE_BYTES];
        new SplittableRandom(file).nextBytes(bytes);
        return bytes;
    }

    private static JsonNode home(RunningCarrel gateway) throws Exception {
        return gateway.get(USER, "/api/v1/homes/" + USER);
    }

    private static Start startAndStop(ThreeMachines machines, RunningCarrel gateway) throws Exception {
        long bytes = machines.sentBytes();
        Instant clicked = Instant.now();
        QueuedStart session = QueuedStart.request(gateway, USER, "desk");
        gateway.awaitState(USER, session.id(), "ready");
        Start start = new Start(session.node(), Duration.between(clicked, Instant.now()), machines.sentBytes() - bytes);
        gateway.send(USER, "DELETE", "/api/v1/sessions/" + session.id(), "");
        gateway.awaitState(USER, session.id(), "ended");
        machines.awaitIdle();
        return start;
    }

    private static void print(String what, Start start) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %,.0f | %.1f | %,.0f | %.2f %% |%n",
                what,
                FILES,
                HOME_BYTES / 1e6,
                start.took().toMillis() / 1e3,
                start.sentBytes() / 1e3,
                100.0 * start.sentBytes() / HOME_BYTES);
    }

    /// The home has come from hard links to a replica. A snapshot that still shared a file with the home would
    /// change with that file.
    private static void checkEarlierVersion(RunningCarrel gateway, Path home, String homeNode) throws Exception {
        Files.writeString(home.resolve(NOTES), "overwritten in place");
        assertThat(versions(gateway)).as("the versions in My files").containsValue(DRAFT);
        // The new home node separates its snapshots from the home in the background. A version's ID ends with the
        // name of the node that stores the version.
        Instant written = Instant.now();
        Await.until(
                "no version on the new home node has the new text",
                UNSHARING_TIMEOUT,
                () -> versions(gateway).entrySet().stream()
                        .allMatch(it -> !it.getKey().endsWith("-" + homeNode)
                                || it.getValue().equals(DRAFT)));
        System.out.println("the snapshots were right after "
                + Duration.between(written, Instant.now()).toSeconds() + " s");
        assertThat(versions(gateway)).as("the versions in My files").containsValue(DRAFT);
    }

    private static Map<String, String> versions(RunningCarrel gateway) throws Exception {
        Map<String, String> versions = new TreeMap<>();
        Await.until("all nodes list their versions", () -> {
            JsonNode list = gateway.get(USER, "/api/v1/files/versions?path=" + NOTES);
            assertThat(list.has("items")).as("%s", list).isTrue();
            for (String id : list.findValuesAsText("version")) {
                String download = "/api/v1/files/content?path=" + NOTES + "&version=" + id;
                versions.put(id, gateway.send(USER, "GET", download, "").body());
            }
            return list.path("silent").isEmpty();
        });
        return versions;
    }

    private static void checkFiles(Path home) throws IOException {
        for (int file = 0; file < FILES; file++)
            if (!Arrays.equals(Files.readAllBytes(path(home, file)), content(file)))
                throw new AssertionError(path(home, file) + " has changed");
    }
}
