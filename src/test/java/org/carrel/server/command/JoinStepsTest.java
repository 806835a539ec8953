package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.NodeInfo;
import org.carrel.api.RevisionStatus;
import org.carrel.base.json.Json;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.main.Features;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.host.SystemService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the steps of `carrel join --start` with doubles of `systemctl` and of Carrel's local socket.
class JoinStepsTest {
    @TempDir
    Path root;

    private final ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private Configuration configuration;
    private Settings settings;

    JoinStepsTest() throws IOException {}

    @BeforeEach
    void loadSettings() throws IOException {
        Path file = Files.writeString(root.resolve("carrel.yaml"), "state-directory: " + root + "\n");
        configuration = Features.ALL.configuration(Optional.of(file));
        settings = ((Configuration.Loaded.Usable) configuration.loadToJoin()).settings();
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    @Test
    void only_a_machine_with_users_or_sessions_gets_warnings() throws Exception {
        respond(nodes(0), nodes(1));
        assertThat(JoinCommand.warnings(configuration, settings, true)).isEmpty();
        assertThat(JoinCommand.warnings(configuration, settings, true))
                .singleElement()
                .asString()
                .contains("sessions");
        Files.writeString(
                Files.createDirectory(StateDirectory.STORE.in(settings)).resolve("users.jsonl"), "{}\n");
        assertThat(JoinCommand.warnings(configuration, settings, false))
                .singleElement()
                .asString()
                .contains("administrators");
    }

    @Test
    void a_server_that_was_started_by_hand_counts_as_running() throws Exception {
        respond(nodes(1));
        assertThat(systemd("exit 3").awaitStartup(StateDirectory.localSocket(settings)))
                .isTrue();
    }

    @Test
    void a_service_that_fails_during_startup_counts_as_stopped() throws Exception {
        // With Type=exec, a unit is active until its process exits.
        SystemService failing = systemd("mkdir \"$0.exited\" || exit 3");
        assertThat(failing.awaitStartup(StateDirectory.localSocket(settings))).isFalse();
    }

    @Test
    void a_refused_revision_fails_with_the_reason() throws Exception {
        respond(status(RevisionStatus.REFUSED, null, "unknown setting"));
        assertThatThrownBy(this::awaitRevision).hasMessageContaining("unknown setting");
    }

    /// After `carrel apply --detach`, the state is `active`, but there is no revision.
    @ParameterizedTest
    @ValueSource(strings = {RevisionStatus.NONE, RevisionStatus.ACTIVE})
    void a_cluster_without_a_revision_is_explained(String state) throws Exception {
        respond(status(state, null, null));
        assertThat(awaitRevision()).contains("shares no settings").doesNotContain("Received");
    }

    @Test
    void the_reason_for_a_delay_is_shown_once() throws Exception {
        RevisionStatus delayed = status(RevisionStatus.PENDING, null, "the disk is full");
        respond(delayed, delayed, status(RevisionStatus.ACTIVE, 4, null));
        assertThat(awaitRevision()).containsOnlyOnce("the disk is full").contains("Received revision 4");
    }

    private String awaitRevision() throws Exception {
        new JoinedService(
                        systemd("exit 0"),
                        configuration.path(),
                        settings,
                        new PrintStream(output, true, StandardCharsets.UTF_8))
                .awaitRevision(Duration.ZERO);
        return output.toString(StandardCharsets.UTF_8);
    }

    private static RevisionStatus status(String state, @Nullable Integer revision, @Nullable String problem) {
        return new RevisionStatus("n2", state, revision, problem, List.of());
    }

    private static Object nodes(int sessions) {
        return Map.of(
                "items",
                List.of(new NodeInfo(
                        "n2",
                        "1",
                        "up",
                        Instant.EPOCH,
                        sessions,
                        1,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        "",
                        List.of(),
                        Map.of(),
                        List.of(),
                        Map.of(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        0,
                        0,
                        0,
                        null,
                        null,
                        null,
                        0,
                        null,
                        null)));
    }

    private SystemService systemd(String script) throws IOException {
        Files.createDirectories(root.resolve("run/systemd/system"));
        Files.createFile(
                Files.createDirectories(root.resolve("etc/systemd/system")).resolve("carrel.service"));
        Path program = Files.createDirectory(root.resolve("bin")).resolve("systemctl");
        Files.setPosixFilePermissions(
                Files.writeString(program, "#!/bin/sh\n" + script + "\n"),
                PosixFilePermissions.fromString("rwx------"));
        return SystemService.find(root).orElseThrow();
    }

    /// Sends one body for each request, in order.
    private void respond(Object... bodies) throws IOException {
        Files.createDirectory(StateDirectory.AGENT.in(settings));
        listener.bind(UnixDomainSocketAddress.of(StateDirectory.localSocket(settings)));
        Thread.ofVirtual().start(() -> Stream.of(bodies).map(Json::text).forEach(this::send));
    }

    private void send(String body) {
        try (SocketChannel connection = listener.accept()) {
            BufferedReader request = new BufferedReader(Channels.newReader(connection, StandardCharsets.UTF_8));
            if (request.lines().anyMatch(String::isEmpty))
                connection.write(StandardCharsets.UTF_8.encode(
                        "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                                + "\r\n\r\n" + body));
        } catch (IOException closed) {
            // The test has ended.
        }
    }
}
