package org.carrel.session.agent;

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
import org.carrel.domain.machine.Endpoint;
import org.carrel.base.http.Header;
import org.carrel.session.access.ForeignSocketException;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadinessProbeTest {
    @TempDir
    Path temporary;

    private final AtomicInteger bytesSeen = new AtomicInteger();

    @Test
    void the_status_of_an_answer_is_told() throws Exception {
        Path socket = temporary.resolve("s");
        try (ServerSocketChannel _ = listen(socket)) {
            assertThat(ask(socket)).isEqualTo(204);
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void a_link_to_another_users_socket_is_told_nothing() throws Exception {
        Path adas = Files.createDirectory(temporary.resolve("adas"));
        Files.setAttribute(adas, "unix:uid", 79_998);
        Path link = Files.createSymbolicLink(adas.resolve("s"), temporary.resolve("bens"));
        try (ServerSocketChannel _ = listen(temporary.resolve("bens"))) {
            assertThatThrownBy(() -> ask(link))
                    .isInstanceOf(ForeignSocketException.class)
                    .hasMessage("the socket belongs to another user (owner: root, expected owner: 79998)");
            assertThat(bytesSeen).hasValue(0);
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void roots_own_socket_in_the_directory_of_an_account_is_asked() throws Exception {
        Path accounts = Files.createDirectory(temporary.resolve("rstudio-server"));
        Files.setAttribute(accounts, "unix:mode", 01777);
        Files.setAttribute(accounts, "unix:uid", 79_998);
        try (ServerSocketChannel _ = listen(accounts.resolve("rserver.sock"))) {
            assertThat(ask(accounts.resolve("rserver.sock"))).isEqualTo(204);
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void another_name_for_roots_socket_is_told_nothing() throws Exception {
        Path adas = Files.createDirectory(temporary.resolve("adas"));
        Files.setAttribute(adas, "unix:uid", 79_998);
        try (ServerSocketChannel _ = listen(temporary.resolve("roots"))) {
            Path second = Files.createLink(adas.resolve("s"), temporary.resolve("roots"));
            assertThatThrownBy(() -> ask(second)).isInstanceOf(ForeignSocketException.class);
            assertThat(bytesSeen).hasValue(0);
        }
    }

    private static int ask(Path socket) throws IOException {
        return ReadinessProbe.ask(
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
                // the asker went away
            }
        });
        return listener;
    }
}
