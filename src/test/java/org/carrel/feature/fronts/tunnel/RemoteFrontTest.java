package org.carrel.feature.fronts.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.http.client.WebProxy;
import org.carrel.base.http.client.WebSocketKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RemoteFrontTest {
    private final List<String> received = new CopyOnWriteArrayList<>();

    @Test
    void opens_a_websocket_through_a_proxy_and_keeps_the_bytes_after_the_handshake() throws Exception {
        String upgraded = "HTTP/1.1 101 Switching Protocols\r\nSec-WebSocket-Accept: {accept}\r\n\r\n\202\002hi";
        try (ServerSocket server = respondWith("HTTP/1.1 200 OK\r\n\r\n", upgraded);
                WebSocketStream stream = front(
                                server, Optional.of(new WebProxy("127.0.0.1", server.getLocalPort(), Optional.empty())))
                        .open()) {
            byte[] payload = new byte[2];
            assertThat(stream.read(payload)).isEqualTo(2);
            assertThat(payload).asString().isEqualTo("hi");
            assertThat(received)
                    .containsSubsequence(
                            "CONNECT 127.0.0.1:" + server.getLocalPort() + " HTTP/1.1",
                            "GET /front HTTP/1.1",
                            "Authorization: Bearer token",
                            "Connection: Upgrade")
                    .doesNotContain("Connection: close");
        }
    }

    @Test
    void reports_the_reason_for_a_refusal() throws Exception {
        try (ServerSocket server = respondWith(
                "HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain\r\nContent-Length: 10\r\n\r\nno access\n")) {
            assertThatThrownBy(front(server, Optional.empty())::check)
                    .isInstanceOf(TunnelRefusedException.class)
                    .hasMessageEndingWith("responded with no access");
        }
    }

    private static RemoteFront front(ServerSocket server, Optional<WebProxy> proxy) throws Exception {
        return new RemoteFront(
                new ServerAddress.Web(false, "127.0.0.1", server.getLocalPort()),
                "/front",
                () -> "token",
                proxy,
                SSLContext.getDefault());
    }

    private ServerSocket respondWith(String... responses) throws IOException {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        Thread.ofVirtual().start(() -> {
            try (Socket client = server.accept()) {
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
                for (String response : responses) {
                    String accept = "";
                    for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
                        received.add(line);
                        if (line.startsWith("Sec-WebSocket-Key: "))
                            accept = WebSocketKey.acceptValue(line.substring(line.indexOf(' ') + 1));
                    }
                    client.getOutputStream()
                            .write(response.replace("{accept}", accept).getBytes(StandardCharsets.ISO_8859_1));
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
        return server;
    }
}
