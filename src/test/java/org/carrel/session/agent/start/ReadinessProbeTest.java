package org.carrel.session.agent.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.http.Header;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.ForeignSocketException;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadinessProbeTest {
    @TempDir
    Path temporary;

    private final AtomicInteger bytesSeen = new AtomicInteger();

    @Test
    void returns_the_response_status() throws Exception {
        Path socket = temporary.resolve("s");
        try (ServerSocketChannel _ = listen(socket)) {
            assertThat(probe(socket)).isEqualTo(204);
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void sends_nothing_through_a_symlink_to_another_users_socket() throws Exception {
        Path adas = Files.createDirectory(temporary.resolve("adas"));
        Files.setAttribute(adas, "unix:uid", 79_998);
        Path link = Files.createSymbolicLink(adas.resolve("s"), temporary.resolve("bens"));
        try (ServerSocketChannel _ = listen(temporary.resolve("bens"))) {
            assertThatThrownBy(() -> probe(link))
                    .isInstanceOf(ForeignSocketException.class)
                    .hasMessage("the socket belongs to another user (owner: root, expected owner: 79998)");
            assertThat(bytesSeen).hasValue(0);
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void probes_a_root_owned_socket_in_a_service_accounts_directory() throws Exception {
        Path accounts = Files.createDirectory(temporary.resolve("rstudio-server"));
        Files.setAttribute(accounts, "unix:mode", 01777);
        Files.setAttribute(accounts, "unix:uid", 79_998);
        try (ServerSocketChannel _ = listen(accounts.resolve("rserver.sock"))) {
            assertThat(probe(accounts.resolve("rserver.sock"))).isEqualTo(204);
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void sends_nothing_through_a_hard_link_to_a_root_owned_socket() throws Exception {
        Path adas = Files.createDirectory(temporary.resolve("adas"));
        Files.setAttribute(adas, "unix:uid", 79_998);
        try (ServerSocketChannel _ = listen(temporary.resolve("roots"))) {
            Path second = Files.createLink(adas.resolve("s"), temporary.resolve("roots"));
            assertThatThrownBy(() -> probe(second)).isInstanceOf(ForeignSocketException.class);
            assertThat(bytesSeen).hasValue(0);
        }
    }

    private static int probe(Path socket) throws IOException {
        return ReadinessProbe.requestStatus(
                "GET", new Endpoint.Unix(socket.toString()), "/", List.of(new Header("X-Secret", "for ada's alone")));
    }

    private ServerSocketChannel listen(Path socket) throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(socket));
        Thread.ofVirtual().start(() -> {
            try (SocketChannel one = listener.accept()) {
                bytesSeen.addAndGet(Math.max(0, one.read(ByteBuffer.allocate(4096))));
                one.write(ByteBuffer.wrap("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
            } catch (IOException e) {
                // The client closed the connection.
            }
        });
        return listener;
    }
}
