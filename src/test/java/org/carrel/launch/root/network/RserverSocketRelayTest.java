package org.carrel.launch.root.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the proxy to an `rserver` whose socket only root can access. Both ends run as root in this test.
@Needs(Thing.ROOT)
@Timeout(30)
class RserverSocketRelayTest {
    @TempDir
    Path run;

    private Path server;
    private RserverSocketRelay gate;

    @BeforeEach
    void open() throws IOException {
        server = run.resolve("rserver.sock");
        gate = RserverSocketRelay.listen(run, server.toString(), new FileOwner(0, 0));
    }

    @AfterEach
    void close() throws IOException {
        gate.close();
    }

    /// Starts a server that reads until the end of the input and echoes it in upper case.
    private static ServerSocketChannel upperCaseServer(Path socket) throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(socket));
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rwx------"));
        Thread.ofVirtual().start(() -> {
            try {
                while (true)
                    try (SocketChannel one = listener.accept()) {
                        one.write(ByteBuffer.wrap(all(one).toUpperCase().getBytes(StandardCharsets.UTF_8)));
                    }
            } catch (IOException closed) {
                // The listener is closed when the test ends.
            }
        });
        return listener;
    }

    private static String all(SocketChannel from) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        ByteBuffer some = ByteBuffer.allocate(1000);
        while (from.read(some) >= 0) {
            all.write(some.array(), 0, some.position());
            some.clear();
        }
        return all.toString(StandardCharsets.UTF_8);
    }

    private String ask(String text) throws IOException {
        try (SocketChannel channel =
                SocketChannel.open(UnixDomainSocketAddress.of(RserverSocketRelay.socketPath(run, server.toString())))) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            channel.shutdownOutput();
            return all(channel);
        }
    }

    @Test
    void forwards_the_complete_request_and_response() throws IOException {
        try (ServerSocketChannel _ = upperCaseServer(server)) {
            assertThat(ask("x".repeat(100_000))).isEqualTo("X".repeat(100_000));
        }
    }

    @Test
    void reconnects_to_a_restarted_server_and_reports_an_unreachable_one() throws IOException {
        for (int round = 0; round < 2; round++) {
            assertThat(ask("hello")).startsWith("HTTP/1.1 503 ").contains("RStudio Server doesn't answer at " + server);
            try (ServerSocketChannel _ = upperCaseServer(server)) {
                assertThat(ask("hello")).isEqualTo("HELLO");
            }
            Files.delete(server);
        }
    }

    /// The socket's directory may be world-writable.
    @Test
    void rejects_a_symbolic_link_or_another_users_socket() throws IOException {
        Path other = run.resolve("other.sock");
        try (ServerSocketChannel _ = upperCaseServer(other)) {
            Files.createSymbolicLink(server, other);
            assertThat(ask("hello")).startsWith("HTTP/1.1 503 ");
            Files.delete(server);
            Files.createLink(server, other);
            Files.setAttribute(other, "unix:uid", 79_998);
            assertThat(ask("hello")).startsWith("HTTP/1.1 503 ").contains("not owned by root");
        }
    }

    @Test
    void the_newest_listener_owns_the_path_and_the_older_one_reclaims_it_afterwards() throws Exception {
        try (ServerSocketChannel _ = upperCaseServer(server)) {
            RserverSocketRelay newer = RserverSocketRelay.listen(run, server.toString(), new FileOwner(0, 0));
            assertThat(ask("hello")).isEqualTo("HELLO");
            newer.close();
            Await.until(
                    "the older one answers", () -> Files.exists(RserverSocketRelay.socketPath(run, server.toString())));
            assertThat(ask("hello")).isEqualTo("HELLO");
        }
    }
}
