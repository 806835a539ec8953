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
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests streaming uploads to a server that rejects or does not read the request body.
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StreamingRequestBodyTest {
    private static final StreamingRequestBody ENDLESS = out -> {
        while (true) out.write(new byte[64 << 10]);
    };

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final ServerAddress address = ServerAddress.parse("http://127.0.0.1:" + server.getLocalPort());

    StreamingRequestBodyTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private void upload(StreamingRequestBody content) throws IOException {
        ApiClient.anonymous(address).upload("/", "application/gzip", content, Object.class);
    }

    @Test
    void reports_a_rejection_that_arrives_during_the_upload() {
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
    void times_out_if_the_server_stops_reading() {
        assertThatThrownBy(() ->
                        HttpExchange.upload(address, Optional.empty(), "/", List.of(), ENDLESS, Duration.ofMillis(100)))
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void an_aborted_body_is_sent_without_the_final_chunk() throws IOException {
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
