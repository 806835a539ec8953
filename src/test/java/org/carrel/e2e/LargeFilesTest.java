package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.ZipFile;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.peer.membership.MemberProcesses;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transfers files through the gateway of a node that does not store the user's home. Both nodes have the memory
/// limits of a small machine, and exit if they exceed them.
@LongScenario("large-files")
@Needs(Needs.Thing.ROOT)
class LargeFilesTest {
    private static final int MEBIBYTES = Integer.getInteger("carrel.mebibytes", 2049);
    private static final int FILES = Integer.getInteger("carrel.files", 100_000);
    /// Each page scans the whole folder, so the test reads only the first three.
    private static final int MAX_LISTED = 3000;

    private static final List<String> NAMES =
            List.of("Übung 1.R", "U\u0308bung 1.R", "two\r\nlines", " a+b%20&\"c\"#? ", "-rf", "数据📈");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path directory;

    private RunningCarrel gateway;

    @Test
    void large_files_large_folders_and_difficult_names_pass_through_another_node() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        ClusterKey.create(directory.resolve("key"), new ClusterName("lab"), Instant.now());
        String network = MemberProcesses.loopbackPrefix();
        try (RunningCarrel first = start(network, 1);
                RunningCarrel second = start(network, 2)) {
            for (RunningCarrel node : List.of(first, second))
                RunningCarrel.await(
                        "both nodes are up", () -> node.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
            assertThat(first.send("ada", "POST", "/api/v1/files/folders?path=many", "")
                            .statusCode())
                    .isEqualTo(204);
            RunningCarrel owner = Files.exists(first.state().resolve("n/homes/ada")) ? first : second;
            gateway = owner == first ? second : first;
            assertThat(gateway.send("ada", "GET", "/api/v1/files?path=many", "").statusCode())
                    .isEqualTo(200);
            difficultNames();
            report("names");
            long before = peakMebibytes();
            largeFile();
            largeFolder(owner.state().resolve("n/homes/ada/many"));
            assertThat(peakMebibytes() - before).isLessThan(200);
        } finally {
            client.shutdownNow();
        }
    }

    private RunningCarrel start(String network, int number) throws Exception {
        RunningCarrel node = RunningCarrel.prepared("""
        node: {name: n%1$d}
        cluster: {key: %2$s, address: %3$s%1$d, peers: [%3$s1, %3$s2]}
        apps:
          desk: {kind: web, files: true, command: [sleep, "{port}"]}
        """.formatted(number, directory.resolve("key"), network));
        node.program = ProgramJar.withScript(ProgramJar.java());
        node.program.addAll(node.program.indexOf("-cp"), List.of("-Xmx160m", "-XX:MaxDirectMemorySize=64m"));
        // Without the optimizing compiler, which production uses, TLS between the nodes is far slower.
        node.program.remove("-XX:TieredStopAtLevel=1");
        node.startAgain();
        return node;
    }

    private void difficultNames() throws Exception {
        for (String name : NAMES) {
            upload("names/" + name, BodyPublishers.ofString(name));
            assertThat(client.send(content("names/" + name).build(), BodyHandlers.ofString())
                            .body())
                    .isEqualTo(name);
        }
        assertThat(list("names")).containsExactlyInAnyOrderElementsOf(NAMES);
        assertThat(zip("names")).containsExactlyInAnyOrderElementsOf(NAMES);
        for (String other : List.of("ben", "admin"))
            assertThat(gateway.send(other, "GET", "/api/v1/files/content?path=names/-rf", "")
                            .statusCode())
                    .isEqualTo(404);
    }

    private void largeFile() throws Exception {
        upload(
                "large",
                BodyPublishers.fromPublisher(
                        BodyPublishers.ofByteArrays(() -> IntStream.range(0, MEBIBYTES)
                                .mapToObj(LargeFilesTest::mebibyte)
                                .iterator()),
                        (long) MEBIBYTES << 20));
        report("upload");
        try (InputStream in = client.send(content("large").build(), BodyHandlers.ofInputStream())
                .body()) {
            for (int i = 0; i < MEBIBYTES; i++)
                assertThat(Arrays.mismatch(in.readNBytes(1 << 20), mebibyte(i)))
                        .as("MiB %d", i)
                        .isEqualTo(-1);
            assertThat(in.read()).isEqualTo(-1);
        }
        report("download");
        assertThat(gateway.send("ada", "DELETE", "/api/v1/files?path=large", "").statusCode())
                .isEqualTo(204);
    }

    private static byte[] mebibyte(int number) {
        byte[] bytes = new byte[1 << 20];
        new SplittableRandom(number).nextBytes(bytes);
        return bytes;
    }

    private void largeFolder(Path folder) throws Exception {
        List<String> names =
                IntStream.range(0, FILES).mapToObj("sample %06d.csv"::formatted).toList();
        for (String name : names) Files.setOwner(Files.createFile(folder.resolve(name)), Files.getOwner(folder));
        report("creating files");
        assertThat(list("many")).isEqualTo(names.stream().limit(MAX_LISTED).toList());
        report("listing");
        assertThat(zip("many")).isEqualTo(names);
        report("zip");
        assertThat(gateway.send("ada", "DELETE", "/api/v1/files?path=many", "").statusCode())
                .isEqualTo(204);
        assertThat(folder).doesNotExist();
    }

    private List<String> list(String folder) throws Exception {
        List<String> names = new ArrayList<>();
        String after = "";
        do {
            JsonNode page = gateway.get(
                    "ada",
                    "/api/v1/files?path=" + folder + "&after=" + URLEncoder.encode(after, StandardCharsets.UTF_8));
            names.addAll(page.findValuesAsText("name"));
            after = page.path("next").asText("");
        } while (!after.isEmpty() && names.size() < MAX_LISTED);
        return names;
    }

    private List<String> zip(String folder) throws Exception {
        Path file = client.send(content(folder).build(), BodyHandlers.ofFile(directory.resolve(folder + ".zip")))
                .body();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            return zip.stream()
                    .skip(1)
                    .map(entry -> entry.getName().substring(folder.length() + 1))
                    .sorted()
                    .toList();
        }
    }

    private void upload(String path, HttpRequest.BodyPublisher body) throws Exception {
        HttpResponse<String> response = client.send(content(path).POST(body).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    }

    private HttpRequest.Builder content(String path) throws Exception {
        return HttpRequest.newBuilder(URI.create(gateway.portal() + "/api/v1/files/content?path="
                        + URLEncoder.encode(path, StandardCharsets.UTF_8)))
                .timeout(Duration.ofMinutes(10))
                .header("Authorization", "Bearer " + gateway.token("ada"));
    }

    private long peakMebibytes() throws IOException {
        String status = Files.readString(Path.of("/proc/" + gateway.pid() + "/status"));
        return Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1")) / 1024;
    }

    private void report(String step) throws IOException {
        System.out.printf(
                "%s finished %s; the gateway's peak memory is %d MiB%n", Instant.now(), step, peakMebibytes());
    }
}
