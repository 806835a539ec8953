package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.EchoSocket;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.gateway.tls.FileCertificate;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsListenerTest {
    private static final int LARGE = 5 << 20;

    @TempDir
    static Path made;

    private static PemFiles files;
    private FileCertificate certificate;
    private Backend backend;
    private GatewayFixture stage;

    @BeforeAll
    static void make() throws Exception {
        files = PemFiles.make(made, "portal");
    }

    @BeforeEach
    void open() throws Exception {
        certificate = FileCertificate.open(files.certificate(), files.key(), InstantSource.system());
        backend = new Backend((request, in, out) -> {
            byte[] body = request.line().startsWith("GET /large")
                    ? large()
                    : ("got " + request.body().length).getBytes(ISO_8859_1);
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + body.length + "\r\n\r\n").getBytes(ISO_8859_1));
            out.write(body);
            return true;
        });
        stage = new GatewayFixture(
                        GatewayFixture.settings(GatewayLimits.DEFAULT).with(certificate::context))
                .with(ADA_SESSION, "ada", backend);
    }

    @AfterEach
    void close() throws IOException {
        stage.close();
        backend.close();
        certificate.close();
    }

    @Test
    void serves_a_session_over_tls_and_forwards_the_https_scheme() throws Exception {
        try (RawClient client = client()) {
            assertThat(((SSLSocket) client.socket()).getSession().getProtocol()).isEqualTo("TLSv1.3");
            assertThat(client.exchange(stage.get("/small")).body()).isEqualTo("got 0");
            assertThat(client.exchange(stage.get("/again")).status()).isEqualTo(200);
        }
        assertThat(backend.requests().getFirst().header("X-Forwarded-Proto")).contains("https");
    }

    @Test
    void large_bodies_pass_whole_both_ways() throws Exception {
        try (RawClient client = client()) {
            Reply reply = client.exchange(stage.get("/large"));
            assertThat(reply.body()).hasSize(LARGE).isEqualTo(new String(large(), ISO_8859_1));
            String head = "POST /up HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION) + "\r\nOrigin: https://"
                    + stage.origin(ADA_SESSION) + "\r\nCookie: carrel_user=ada\r\nContent-Length: " + LARGE
                    + "\r\n\r\n";
            CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> {
                try {
                    client.send(head).send(large());
                } catch (IOException broken) {
                    throw new IllegalStateException(broken);
                }
            });
            assertThat(client.reply().body()).isEqualTo("got " + LARGE);
            sent.join();
        }
    }

    @Test
    void a_websocket_passes() throws Exception {
        try (Backend echo = new Backend(new EchoSocket());
                RawClient client = client()) {
            stage.with(ADA_SESSION, "ada", echo);
            client.send("GET /ws HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION) + "\r\nOrigin: https://"
                    + stage.origin(ADA_SESSION)
                    + "\r\nCookie: carrel_user=ada\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
            assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 101 ");
            client.send(new byte[] {(byte) 0x81, (byte) 0x82, 0, 0, 0, 0, 'h', 'i'});
            assertThat(client.in().readNBytes(4)).isEqualTo(new byte[] {(byte) 0x81, 2, 'h', 'i'});
        }
    }

    @Test
    void redirects_plain_http_to_https() throws Exception {
        try (RawClient client = stage.client()) {
            Reply reply = client.exchange("GET /app/faithful?x=1 HTTP/1.1\r\nHost: " + stage.portal() + "\r\n\r\n");
            assertThat(reply.status()).isEqualTo(308);
            assertThat(reply.header("Location")).contains("https://" + stage.portal() + "/app/faithful?x=1");
            assertThat(client.exchange(stage.get("/secret")).status()).isEqualTo(308);
        }
        assertThat(backend.requests()).isEmpty();
    }

    @Test
    void answers_only_pending_challenges_over_plain_http() throws Exception {
        stage.gateway()
                .setHttpChallenges(
                        token -> Optional.ofNullable(Map.of("abc", "abc.key").get(token)));
        String request = "GET /.well-known/acme-challenge/%s HTTP/1.1\r\nHost: %s\r\n\r\n";
        try (RawClient client = stage.client()) {
            assertThat(client.exchange(request.formatted("abc", stage.portal())).body())
                    .isEqualTo("abc.key");
            assertThat(client.exchange(request.formatted("other", stage.portal()))
                            .status())
                    .isEqualTo(308);
            assertThat(client.exchange(request.formatted("abc", "unknown.test")).status())
                    .isEqualTo(421);
        }
    }

    @Test
    void rejects_plain_http_for_an_unknown_host_without_redirecting() throws Exception {
        try (RawClient client = stage.client()) {
            assertThat(client.exchange("GET / HTTP/1.1\r\nHost: evil.test\r\n\r\n")
                            .status())
                    .isEqualTo(421);
        }
    }

    @Test
    void sends_the_error_response_before_closing_the_connection() throws Exception {
        try (RawClient client = client()) {
            assertThat(client.exchange(stage.get("/a/../b")).status()).isEqualTo(400);
        }
    }

    @Test
    void rejects_old_tls_versions_and_malformed_handshakes() throws Exception {
        assertThatThrownBy(() -> RawClient.encrypted(stage.gateway().address(), List.of("TLSv1.1")))
                .isInstanceOf(SSLException.class);
        try (RawClient client = stage.client()) {
            client.send(new byte[] {22, 3, 1, 0, 5, 1, 2, 3, 4, 5});
            client.readToEnd(); // The server may send a TLS alert before it closes the connection.
        }
        assertThat(backend.requests()).isEmpty();
    }

    private RawClient client() throws IOException {
        return RawClient.encrypted(stage.gateway().address(), List.of("TLSv1.3", "TLSv1.2"));
    }

    private static byte[] large() {
        byte[] bytes = new byte[LARGE];
        for (int i = 0; i < bytes.length; i++) bytes[i] = (byte) ('a' + i % 23);
        return bytes;
    }
}
