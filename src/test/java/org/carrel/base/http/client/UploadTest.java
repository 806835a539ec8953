package org.carrel.base.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Bodies that are made while they are sent, at a server that doesn't take them.
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UploadTest {
    private static final Upload ENDLESS = out -> {
        while (true) out.write(new byte[64 << 10]);
    };

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final ServerAddress address = ServerAddress.parse("http://127.0.0.1:" + server.getLocalPort());

    UploadTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private void upload(Upload content) throws IOException {
        ApiClient.anonymous(address).upload("/", "application/gzip", content, Object.class);
    }

    @Test
    void a_refusal_before_the_end_is_heard() {
        assertThatThrownBy(() -> upload(out -> {
                    try (Socket client = server.accept()) {
                        String refusal =
                                "HTTP/1.1 413 Too Large\r\nContent-Length: 21\r\n\r\n{\"error\":\"too large\"}";
                        client.setTcpNoDelay(true);
                        client.getOutputStream().write(refusal.getBytes(StandardCharsets.US_ASCII));
                    }
                    ENDLESS.writeTo(out);
                }))
                .isInstanceOf(ApiException.class)
                .hasMessage("too large");
    }

    @Test
    void a_server_that_takes_no_more_is_given_up() {
        assertThatThrownBy(() ->
                        HttpExchange.upload(address, Optional.empty(), "/", List.of(), ENDLESS, Duration.ofMillis(100)))
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void what_could_not_be_made_to_its_end_never_looks_whole() throws IOException {
        assertThatThrownBy(() -> upload(out -> {
                    out.write('a');
                    throw new IOException("unreadable");
                }))
                .hasMessage("unreadable");
        try (Socket client = server.accept()) {
            assertThat(client.getInputStream())
                    .asString(StandardCharsets.US_ASCII)
                    .endsWith("\r\n\r\n1\r\na\r\n");
        }
    }
}
