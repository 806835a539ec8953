package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.api.ApiProtocol;
import org.carrel.api.InvitationAnswer;
import org.carrel.base.json.Json;
import org.carrel.feature.backup.web.BackupInfo;
import org.carrel.feature.backup.web.BackupPiece;
import org.carrel.feature.backup.web.BackupResources;
import org.carrel.main.Features;
import org.carrel.web.rest.ApiServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `carrel backup` and `carrel invite`, which a node accepts only on its local socket.
class LocalOnlyCommandsTest {
    @TempDir
    Path home = Path.of("/");

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Map<String, String> variables = new HashMap<>();
    private final List<String> requestLines = new CopyOnWriteArrayList<>();
    private final ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);

    LocalOnlyCommandsTest() throws IOException {}

    @BeforeEach
    void listen_and_save_a_token() throws IOException {
        listener.bind(UnixDomainSocketAddress.of(socket()));
        Thread.ofVirtual().start(this::serve);
        Files.writeString(
                Files.createDirectories(home.resolve(".config/carrel")).resolve("token"), "carrel_saved\n");
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    @Test
    void a_backup_uses_the_local_socket_although_a_token_is_saved() {
        assertThat(run("backup", archive().toString())).as(output.toString()).isZero();
        assertThat(archive()).isNotEmptyFile();
        assertThat(requestLines).isNotEmpty().noneMatch(line -> line.contains("carrel_saved"));
    }

    @Test
    void an_invitation_uses_the_local_socket_although_a_token_is_in_the_environment() {
        variables.put("CARREL_TOKEN", "carrel_exported");
        assertThat(run("invite")).as(output.toString()).isZero();
        assertThat(output.toString()).contains("join-token");
    }

    @Test
    void sends_no_token_to_an_explicitly_given_socket() {
        assertThat(run("invite", "--url", "unix:" + socket())).isZero();
        assertThat(requestLines).isNotEmpty().noneMatch(line -> line.contains("carrel_saved"));
    }

    @Test
    void a_web_address_is_refused_without_advice_to_get_a_token() throws Exception {
        try (ApiServer server = new ApiServer()) {
            variables.put("CARREL_URL", server.url());
            assertThat(run("backup", archive().toString())).isEqualTo(3);
        }
        assertThat(output.toString()).contains("local socket", "CARREL_URL").doesNotContain("carrel token");
        assertThat(requestLines).as("the address may be another cluster's").isEmpty();
        assertThat(archive()).doesNotExist();
        assertThat(run("backup", archive().toString())).as("not running").isEqualTo(5);
    }

    private Path socket() {
        return home.resolve("local.sock");
    }

    private Path archive() {
        return home.resolve("backup.age");
    }

    private int run(String... arguments) {
        PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
        return CarrelCommand.execute(
                new CommandEnvironment(
                        both,
                        both,
                        variables,
                        home,
                        false,
                        InstantSource.system(),
                        () -> List.of(socket()),
                        _ -> Optional.empty(),
                        _ -> Optional.of("a long passphrase")),
                Features.ALL.commands(),
                arguments);
    }

    private void serve() {
        while (listener.isOpen())
            try (SocketChannel connection = listener.accept()) {
                respond(connection);
            } catch (IOException closed) {
                // The test has ended, or the command only checked that the socket is open.
            }
    }

    private void respond(SocketChannel connection) throws IOException {
        BufferedReader in = new BufferedReader(Channels.newReader(connection, StandardCharsets.ISO_8859_1));
        List<String> head = new ArrayList<>();
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) head.add(line);
        if (head.isEmpty()) return;
        requestLines.addAll(head);
        for (String line : head)
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length:"))
                in.skip(Long.parseLong(line.split(":")[1].strip()));
        String body = Json.text(resource(head.getFirst().split(" ")[1]));
        String response = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                + "\r\nConnection: close\r\n\r\n" + body;
        connection.write(StandardCharsets.UTF_8.encode(response));
    }

    private static Object resource(String path) {
        if (path.equals(ApiProtocol.INVITATIONS))
            return new InvitationAnswer("join-token", Instant.EPOCH, ApiProtocol.ROLES);
        if (path.equals(BackupResources.BACKUPS)) return new BackupInfo("one");
        return new BackupPiece(new byte[] {1, 2, 3}, true, List.of());
    }
}
