package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarFile;
import org.carrel.support.FreePort;

/// Defines the files that `StoredStateRecorder` writes and `StoredStateTest` reads.
final class StoredState {
    /// The archive that contains the settings, the users file, the cluster key and the state directory.
    static final String ARCHIVE = "state.tar.gz";

    static final String BACKUP = "backup.age";
    static final String CHECKS = "state-checks.json";
    static final String HOME_FILE_TEXT = "written by the release";
    static final String CLUSTER_SETTINGS = "cluster: {key: key, address: 127.0.0.1, mdns: 'off'}\n";
    static final ObjectMapper JSON = new ObjectMapper();
    /// The name of a published app that starts without R or Python.
    static final String PUBLISHED_PAGES = "tides";

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(20);

    /// A request that shows whether something is still stored, with the response that the release itself gave.
    /// @param body     empty for a GET, else the JSON of a POST
    /// @param contains parts of the response body
    record Check(
            String what, String path, Map<String, String> headers, String body, int status, List<String> contains) {
        /// Repeats the request until the check passes, because a node unpacks some items in the background.
        void await(SimpleHttp http) throws Exception {
            long deadline = System.nanoTime() + CHECK_TIMEOUT.toNanos();
            while (true) {
                try {
                    verify(http);
                    return;
                } catch (AssertionError failed) {
                    // Access that was revoked must be refused from the first request on.
                    if (status >= 400 || System.nanoTime() > deadline) throw failed;
                    Thread.sleep(200);
                }
            }
        }

        private void verify(SimpleHttp http) throws Exception {
            var response = http.send(body.isEmpty() ? "GET" : "POST", path, headers, body);
            String description = "What a release stored must still be there after an upgrade: %s (%s responded %s)"
                    .formatted(what, path, response.body());
            assertThat(response.statusCode()).as(description).isEqualTo(status);
            for (String part : contains)
                assertThat(response.body()).as(description).contains(part);
        }
    }

    private StoredState() {}

    /// Ports are passed as variables, so the recorded settings file works with any free ports.
    static RunningCarrel prepared() throws Exception {
        RunningCarrel carrel = RunningCarrel.prepared("", "--end-sessions");
        Files.delete(carrel.state().resolve("carrel.yaml"));
        carrel.environment.put("CARREL_LISTEN", "127.0.0.1:" + carrel.port);
        carrel.environment.put("CARREL_CLUSTER_DOOR", Integer.toString(FreePort.next()));
        carrel.environment.put("CARREL_CLUSTER_PORT", Integer.toString(FreePort.next()));
        return carrel;
    }

    /// The command that starts the release being recorded, from the built checkout that the scenario names.
    static List<String> releasedProgram() throws IOException {
        String checkout = Objects.requireNonNull(System.getProperty("carrel.from"), "supply from=DIRECTORY");
        Path target = Path.of(checkout, "target").toAbsolutePath();
        try (JarFile jar = new JarFile(target.resolve("carrel.jar").toFile())) {
            return List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    jar.getName() + ":" + target.resolve("lib/*"),
                    jar.getManifest().getMainAttributes().getValue("Main-Class"));
        }
    }

    static Path writePassphrase(Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("passphrase"), "a throwaway test passphrase\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    static void run(ProcessBuilder command) throws Exception {
        run(command, 0);
    }

    static void run(ProcessBuilder command, int exitCode) throws Exception {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s printed: %s", command.command(), output)
                .isEqualTo(exitCode);
    }
}
