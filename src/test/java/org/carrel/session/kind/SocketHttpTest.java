package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.carrel.domain.machine.Endpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SocketHttpTest {
    @TempDir
    Path directory;

    @Test
    void reads_a_chunked_response() throws IOException {
        String response =
                "HTTP/1.1 302 Found\r\nLocation: /x\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n";
        assertThat(getRepeated(response, Duration.ofSeconds(10))).isEqualTo(new SocketHttp.Reply(302, "/x", "ok"));
    }

    @Test
    void times_out_although_the_session_keeps_sending() {
        assertThatThrownBy(() -> getRepeated("HTTP/1.1 100 Continue\r\n\r\n", Duration.ofMillis(500)))
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void rejects_an_endless_body() {
        assertThatThrownBy(() -> getRepeated("HTTP/1.0 200 OK\r\n\r\n", Duration.ofSeconds(10)))
                .hasMessageContaining("larger than");
    }

    /// Sends a request to a server that repeats the text until the client disconnects.
    private SocketHttp.Reply getRepeated(String text, Duration timeout) throws IOException {
        Path socket = directory.resolve("s");
        byte[] bytes = text.repeat(100).getBytes(StandardCharsets.US_ASCII);
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            Thread.ofVirtual().start(() -> {
                try (SocketChannel client = server.accept()) {
                    while (true) client.write(ByteBuffer.wrap(bytes));
                } catch (IOException disconnected) {
                    // The client has finished.
                }
            });
            return SocketHttp.get(new Endpoint.Unix(socket.toString()), "/", "Accept: */*", timeout);
        }
    }
}
