package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.carrel.support.AuthNode;
import org.carrel.support.Needs;
import org.carrel.support.SmallDisk;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests killing and restarting Carrel on a disk that no longer accepts writes.
@Tag("slow")
@Needs({Needs.Thing.NAMESPACES, Needs.Thing.PERL})
class FullDiskTest {
    private static final int MAX_TOKENS_IN_A_BLOCK = 30;
    private static final String SETTINGS = """
            limits: {disk-reserve: 0}
            apps:
              stub: %s
            """.formatted(StubApp.settings(""));

    private enum Fault {
        FULL {
            @Override
            void start(SmallDisk disk) throws IOException {
                disk.fill();
            }

            @Override
            void end(SmallDisk disk) throws IOException {
                disk.free();
            }
        },
        NO_INODES {
            @Override
            void start(SmallDisk disk) throws IOException {
                disk.useUpInodes();
            }

            @Override
            void end(SmallDisk disk) throws IOException {
                disk.freeInodes();
            }
        },
        READ_ONLY {
            @Override
            void start(SmallDisk disk) throws IOException {
                disk.readOnly();
            }

            @Override
            void end(SmallDisk disk) throws IOException {
                disk.writable();
            }
        };

        abstract void start(SmallDisk disk) throws IOException;

        abstract void end(SmallDisk disk) throws IOException;
    }

    private static SmallDisk disk;
    /// The node on the small disk. It recovers from each fault before the next one starts.
    private static RunningCarrel carrel;
    /// The ID of a session that runs through all faults.
    private static String running;

    @BeforeAll
    static void open(@TempDir Path above) throws Exception {
        Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
        disk = new SmallDisk(above.resolve("disk"), 24);
        carrel = RunningCarrel.prepared(SETTINGS, "--end-sessions");
        Files.createSymbolicLink(carrel.state().resolve("n"), disk.at());
        carrel.startAgain();
        running = carrel.start("ada", "stub", "before").path("id").asText();
        carrel.token("admin");
        carrel.awaitJournaled(running);
    }

    @AfterAll
    static void close() throws Exception {
        try (SmallDisk _ = disk) {
            if (carrel != null) carrel.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_restart_on_an_unwritable_disk_serves_running_sessions_and_recovers_automatically(Fault fault)
            throws Exception {
        fault.start(disk);
        carrel.kill9();
        carrel.startAgain();

        assertThat(carrel.raw("ada", running, "GET", "/", "")).isEqualTo("ok");
        HttpResponse<String> meanwhile = start("meanwhile" + fault.ordinal());
        // The last free page of a full disk may have been enough to create the session.
        String message = meanwhile.statusCode() == 201
                ? carrel.awaitState(
                                "ada", carrel.json(meanwhile.body()).path("id").asText(), "ended")
                        .toString()
                : meanwhile.body();
        assertThat(message).containsAnyOf("the disk of", "No space left", "Read-only");
        Path tokens = carrel.state().resolve("n/store/tokens.jsonl");
        // Appending to a file needs no new inode.
        if (fault == Fault.NO_INODES) assertSaved(tokens);
        else // The first tokens may still fit into the file's last block.
        assertThatThrownBy(() -> {
                        for (int i = 0; i < MAX_TOKENS_IN_A_BLOCK; i++) assertSaved(tokens);
                    })
                    .hasMessageContaining("\"detail\":\"could not save the token");
        assertThat(alerts()).contains("disk");

        fault.end(disk);
        RunningCarrel.await(
                "a new session", () -> start("after" + fault.ordinal()).statusCode() == 201);
        RunningCarrel.await("no trouble left", () -> !alerts().contains("disk") && !alerts().contains("ledger"));
        JsonNode still = carrel.get("ada", "/api/v1/sessions/" + running);
        assertThat(still.path("state").asText()).isEqualTo("ready");
    }

    @Test
    void creates_the_local_socket_even_if_the_temporary_directory_is_full(@TempDir Path above) throws Exception {
        try (SmallDisk tmp = new SmallDisk(above.resolve("tmp"));
                RunningCarrel other = RunningCarrel.prepared(SETTINGS, "--end-sessions")) {
            tmp.fill();
            other.environment.put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + tmp.at());
            other.startAgain();
            assertThat(other.state().resolve("n/agent/local.sock")).exists();
            assertThat(other.outputText()).contains("transport=EPOLL");
        }
    }

    private static void assertSaved(Path tokens) throws Exception {
        String token = carrel.tokenOf("ada", "use");
        assertThat(tokens).content().contains(AuthNode.digest(token));
    }

    private static HttpResponse<String> start(String name) {
        try {
            return carrel.send("ada", "POST", "/api/v1/sessions", "{\"app\":\"stub\",\"name\":\"" + name + "\"}");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static String alerts() {
        try {
            return carrel.get("admin", "/api/v1/troubles").toString();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
