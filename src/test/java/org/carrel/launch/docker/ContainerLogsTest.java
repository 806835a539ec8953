package org.carrel.launch.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.domain.session.SessionId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the handling of the Docker engine's log frames. `DockerLauncherTest` covers the logs of real containers.
class ContainerLogsTest {
    private static final SessionId ID = new SessionId("a".repeat(SessionId.LENGTH));
    private static final String ONE = "2026-05-01T08:00:00.000000001Z one\n";
    /// An error after which the engine sends no more output. Source: moby, `writeLogs`.
    private static final String GAP = "Error grabbing logs: invalid character 'x' looking for beginning of value\n";

    @TempDir
    private Path directory;

    private final FakeEngine engine = new FakeEngine();
    private Path file;

    @BeforeEach
    void open() throws IOException {
        file = Files.createFile(directory.resolve("log"));
    }

    @AfterEach
    void close() throws IOException {
        engine.close();
    }

    private static void frame(DataOutputStream out, int stream, String text) throws IOException {
        out.writeInt(stream << 24);
        out.writeInt(text.length());
        out.writeBytes(text);
    }

    @Test
    void a_read_error_from_the_engine_is_logged_once() throws Exception {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        frame(new DataOutputStream(frames), 1, ONE);
        frame(new DataOutputStream(frames), 3, GAP);
        engine.respondWith("200 OK\r\n\r\n" + frames.toString(StandardCharsets.ISO_8859_1));
        ContainerLogs logs = new ContainerLogs(engine.api());
        for (int i = 0; i < 2; i++) {
            logs.update(ID, file);
            assertThat(file).hasContent("one\n" + GAP);
        }
    }

    @Test
    void ignores_a_malformed_frame() throws Exception {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        frame(new DataOutputStream(frames), 1, "no time");
        engine.respondWith("200 OK\r\n\r\n" + frames.toString(StandardCharsets.ISO_8859_1));
        new ContainerLogs(engine.api()).update(ID, file);
        assertThat(file).isEmptyFile();
    }
}
