package org.carrel.launch.process;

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
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The way to an `rserver` whose socket is root's alone; here root is both ends.
@Needs(Thing.ROOT)
@Timeout(30)
class RserverGateTest {
    @TempDir
    Path run;

    private Path server;
    private RserverGate gate;

    @BeforeEach
    void open() throws IOException {
        server = run.resolve("rserver.sock");
        gate = RserverGate.listen(run, server.toString(), new FileOwner(0, 0));
    }

    @AfterEach
    void close() throws IOException {
        gate.close();
    }

    /// Says back in capitals what it hears until the asker has said all.
    private static ServerSocketChannel shouting(Path socket) throws IOException {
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
                // the test is over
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
                SocketChannel.open(UnixDomainSocketAddress.of(RserverGate.at(run, server.toString())))) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            channel.shutdownOutput();
            return all(channel);
        }
    }

    @Test
    void what_is_said_arrives_and_the_answer_comes_back_whole() throws IOException {
        try (ServerSocketChannel _ = shouting(server)) {
            assertThat(ask("x".repeat(100_000))).isEqualTo("X".repeat(100_000));
        }
    }

    @Test
    void a_server_that_begins_anew_is_reached_again_and_one_that_is_silent_is_named() throws IOException {
        for (int begun = 0; begun < 2; begun++) {
            assertThat(ask("hello")).startsWith("HTTP/1.1 503 ").contains("RStudio Server doesn't answer at " + server);
            try (ServerSocketChannel _ = shouting(server)) {
                assertThat(ask("hello")).isEqualTo("HELLO");
            }
            Files.delete(server);
        }
    }

    /// Its directory may be one where everybody writes.
    @Test
    void a_link_or_somebody_elses_socket_in_its_place_leads_nowhere() throws IOException {
        Path other = run.resolve("other.sock");
        try (ServerSocketChannel _ = shouting(other)) {
            Files.createSymbolicLink(server, other);
            assertThat(ask("hello")).startsWith("HTTP/1.1 503 ");
            Files.delete(server);
            Files.createLink(server, other);
            Files.setAttribute(other, "unix:uid", 79_998);
            assertThat(ask("hello")).startsWith("HTTP/1.1 503 ").contains("not owned by root");
        }
    }

    @Test
    void the_newest_program_has_the_path_and_when_it_gives_up_the_older_one_takes_it_back() throws Exception {
        try (ServerSocketChannel _ = shouting(server)) {
            RserverGate newer = RserverGate.listen(run, server.toString(), new FileOwner(0, 0));
            assertThat(ask("hello")).isEqualTo("HELLO");
            newer.close();
            Await.until("the older one answers", () -> Files.exists(RserverGate.at(run, server.toString())));
            assertThat(ask("hello")).isEqualTo("HELLO");
        }
    }
}
