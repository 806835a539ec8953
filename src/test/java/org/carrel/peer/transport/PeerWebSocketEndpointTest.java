package org.carrel.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.cluster.PeerUrl;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.Needs;
import org.carrel.support.Nginx;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests peer connections that are tunneled through a WebSocket on the public listener, both directly and through real
/// HTTP proxies.
class PeerWebSocketEndpointTest {
    private static final SessionId ADA_SESSION = GatewayFixture.ADA_SESSION;
    private static final UserId ADA = new UserId("ada");
    private static final int IDLE_SECONDS = Integer.getInteger("carrel.idle", 11);

    @TempDir
    private Path temp;

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private ClusterKeyFixture lab;
    private PeerServer peerServer;
    private GatewayFixture stage;
    private ClusterTrust gateway;

    @BeforeEach
    void open() throws Exception {
        lab = new ClusterKeyFixture(temp);
        EchoWorkload backend = lab.closeLater(new EchoWorkload());
        FakeAgent agent = FakeAgent.withApps();
        gateway = lab.node("gateway", ClusterKeyFixture.BOTH_ROLES);
        peerServer = lab.openPeerServer(
                lab.node("owner", Set.of(Role.AGENT)),
                PeerServerLimits.DEFAULT,
                accessRequest -> admit(accessRequest, backend),
                agent,
                _ -> Optional.empty());
        stage = lab.closeLater(new GatewayFixture());
        stage.gateway().attach(lab.closeLater(new PeerWebSocketEndpoint(peerServer)));
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static Verdict admit(AccessRequest accessRequest, EchoWorkload backend) {
        if (!accessRequest.session().equals(ADA_SESSION)
                || !accessRequest.by().user().equals(ADA)) return new Verdict.Absent();
        return new Verdict.Open(backend.endpoint(), ProxyRules.PLAIN, List.of(), new Lease() {
            @Override
            public void recordInput(long bytes) {}

            @Override
            public void connections(int change) {}

            @Override
            public boolean stillAllowed() {
                return true;
            }

            @Override
            public void close() {}
        });
    }

    @Test
    @Needs(Needs.Thing.NGINX)
    void bytes_pass_through_a_real_proxy_and_each_direction_closes_independently() throws Exception {
        try (Nginx nginx = proxy("")) {
            SessionStreamClient client = openStream(PeerUrl.of("ws://127.0.0.1:" + nginx.port() + "/n2"), gateway, ADA);
            String much = "0123456789abcdef".repeat(32 * 1024);
            client.send(much);
            assertThat(client.read(much.length())).isEqualTo(much);
            client.send("last words");
            StreamSocketAdapter.endOutput(client.channel());
            assertThat(client.read(10)).isEqualTo("last words");
            assertThat(client.closed().get(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    @Needs(Needs.Thing.NGINX)
    void an_idle_connection_survives_the_proxys_idle_timeout() throws Exception {
        try (Nginx nginx = proxy(
                "proxy_read_timeout " + (IDLE_SECONDS - 1) + "s; proxy_send_timeout " + (IDLE_SECONDS - 1) + "s;")) {
            SessionStreamClient client = openStream(PeerUrl.of("ws://127.0.0.1:" + nginx.port() + "/n2"), gateway, ADA);
            assertThatThrownBy(() -> client.closed().get(IDLE_SECONDS + 1, TimeUnit.SECONDS))
                    .isInstanceOf(TimeoutException.class);
            client.send("still here");
            assertThat(client.read(10)).isEqualTo("still here");
        }
    }

    @Test
    @Needs(Needs.Thing.NGINX)
    void a_new_connection_works_after_the_proxy_closes_the_tunnel() throws Exception {
        try (Nginx nginx = proxy("proxy_read_timeout 3s;")) {
            PeerUrl url = PeerUrl.of("ws://127.0.0.1:" + nginx.port() + "/n2");
            SessionStreamClient cut = openStream(url, gateway, ADA);
            assertThat(cut.closed().get(20, TimeUnit.SECONDS)).isTrue();
            SessionStreamClient next = openStream(url, gateway, ADA);
            next.send("anew");
            assertThat(next.read(4)).isEqualTo("anew");
        }
        Await.until("nothing is left of it", () -> peerServer.counts().connections() == 0);
    }

    @Test
    @Needs(Needs.Thing.NGINX)
    void a_proxy_with_tls_must_show_a_certificate_that_this_machine_trusts() throws Exception {
        PemFiles files = PemFiles.make(temp, "proxy");
        String before = System.getProperty("javax.net.ssl.trustStore");
        System.setProperty(
                "javax.net.ssl.trustStore", files.trustStore("only-in-tests").toString());
        System.setProperty("javax.net.ssl.trustStorePassword", "only-in-tests");
        String tls = "ssl_certificate %s; ssl_certificate_key %s;".formatted(files.certificate(), files.key());
        PemFiles unknown = PemFiles.make(Files.createDirectory(temp.resolve("u")), "unknown");
        String others = "ssl_certificate %s; ssl_certificate_key %s;".formatted(unknown.certificate(), unknown.key());
        try (Nginx nginx = Nginx.open(Files.createDirectory(temp.resolve("a")), "ssl", location("") + tls);
                Nginx stranger = Nginx.open(Files.createDirectory(temp.resolve("b")), "ssl", location("") + others)) {
            SessionStreamClient client =
                    openStream(PeerUrl.of("wss://localhost:" + nginx.port() + "/n2"), gateway, ADA);
            client.send("inside");
            assertThat(client.read(6)).isEqualTo("inside");
            assertThatThrownBy(() -> openStream(PeerUrl.of("wss://localhost:" + stranger.port() + "/n2"), gateway, ADA))
                    .hasMessageContaining("PKIX");
        } finally {
            if (before == null) System.clearProperty("javax.net.ssl.trustStore");
            else System.setProperty("javax.net.ssl.trustStore", before);
            System.clearProperty("javax.net.ssl.trustStorePassword");
        }
    }

    @Test
    void the_tunnel_enforces_the_same_access_rules_as_the_peer_port() throws Exception {
        PeerUrl url = PeerUrl.of("ws://127.0.0.1:" + port() + PeerWebSocketEndpoint.PATH);
        assertThatThrownBy(() -> openStream(url, lab.node("agent", Set.of(Role.AGENT)), ADA))
                .hasMessageContaining("the gateway role");
        try (ClusterKeyFixture others = new ClusterKeyFixture(Files.createDirectory(temp.resolve("others")))) {
            ClusterTrust stranger = others.node("stranger", ClusterKeyFixture.BOTH_ROLES);
            assertThatThrownBy(() -> openStream(url, stranger, ADA)).isInstanceOf(CompletionException.class);
        }
        assertThatThrownBy(() -> openStream(url, gateway, new UserId("ben")))
                .hasCauseInstanceOf(StreamRefusedException.class);
        assertThat(peerServer.counts().opened()).isZero();
    }

    @Test
    void upgrades_only_valid_peer_requests_and_ignores_user_cookies() throws Exception {
        String key = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";
        String version = "Sec-WebSocket-Version: 13\r\n";
        String protocol = "Sec-WebSocket-Protocol: carrel-door\r\n";
        for (String headers : List.of(
                key + version + "Cookie: carrel_user=admin\r\n",
                key + version + "Sec-WebSocket-Protocol: chat\r\n",
                key + protocol,
                key + "Sec-WebSocket-Version: 8\r\n" + protocol,
                version + protocol,
                "Sec-WebSocket-Key: short\r\n" + version + protocol))
            try (FrameSocket socket = new FrameSocket(port(), headers, 100)) {
                assertThat(socket.statusLine).as(headers).contains(" 400 ");
            }
        try (GatewayFixture off = new GatewayFixture();
                FrameSocket socket = FrameSocket.open(off.gateway().address().getPort(), 100)) {
            assertThat(socket.statusLine)
                    .as("a page like others, where it isn't switched on")
                    .doesNotContain(" 101 ");
        }
    }

    @Test
    @Tag("slow")
    void invalid_frames_close_their_connection() throws Exception {
        for (int[] senseless : new int[][] {
            {0x81, 0x82, 0, 0, 0, 0, 'h', 'i'}, // A text frame
            {0x82, 0x02, 1, 2}, // An unmasked frame
            {0x82, 0xff, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0}, // A length of one terabyte
            {0x82, 0xff, 0, 0, 0, 0, 0, 1, 0, 1, 0, 0, 0, 0}, // One byte over the size limit
            {0xc2, 0x81, 0, 0, 0, 0, 1}, // A compressed frame
            {0x80, 0x81, 0, 0, 0, 0, 1}, // A continuation without an initial frame
            {0x83, 0x81, 0, 0, 0, 0, 1}, // A reserved opcode
            {0x88, 0x80, 0, 0, 0, 0}, // A close frame
            {0x82, 0x84, 0, 0, 0, 0, 'G', 'E', 'T', ' '} // A payload that is not TLS
        })
            try (FrameSocket socket = FrameSocket.open(port(), 100)) {
                assertThat(socket.statusLine).contains(" 101 ");
                socket.writeRaw(senseless);
                while (socket.readRaw() >= 0) {
                    // Discard any bytes that the server sends before it closes.
                }
            }
        try (FrameSocket socket = FrameSocket.open(port(), 100)) {
            socket.writeRaw(0x89, 0x81, 0, 0, 0, 0, 7);
            for (int expected : new int[] {0x8a, 1, 7})
                assertThat(socket.readRaw()).isEqualTo(expected);
        }
        Await.until("nothing is left", () -> peerServer.counts().connections() == 0);
    }

    @Test
    void frame_fragmentation_does_not_affect_the_stream() throws Exception {
        try (FrameSocket frames = FrameSocket.open(port(), 3)) {
            SSLSocket socket = (SSLSocket) gateway.mutual(Set.of(Role.AGENT))
                    .context()
                    .getSocketFactory()
                    .createSocket(frames, "door", port(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {PeerProtocol.SESSION.alpn()});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            assertThat(socket.getApplicationProtocol()).isEqualTo(PeerProtocol.SESSION.alpn());
            // HTTP/2 starts with a SETTINGS frame. The fourth byte is the frame type.
            assertThat(socket.getInputStream().readNBytes(4)[3]).isEqualTo((byte) 4);
        }
    }

    @Test
    void idle_tunnel_clients_cannot_block_connections_to_the_peer_port() throws Exception {
        List<FrameSocket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) idle.add(FrameSocket.open(port(), 100));
            Await.until("some were turned away", () -> peerServer.counts().rejections(RejectionReason.HANDSHAKES) >= 4);
            SessionStreamClient client = openStream(peerServer.address(), gateway, ADA);
            client.send("hello");
            assertThat(client.read(5)).isEqualTo("hello");
        } finally {
            for (FrameSocket socket : idle) socket.close();
        }
        Await.until(
                "their places are free again",
                () -> stage.gateway().connections() == 0 && peerServer.counts().connections() <= 1);
        SessionStreamClient client =
                openStream(PeerUrl.of("ws://127.0.0.1:" + port() + PeerWebSocketEndpoint.PATH), gateway, ADA);
        client.send("hello");
        assertThat(client.read(5)).isEqualTo("hello");
    }

    private int port() {
        return stage.gateway().address().getPort();
    }

    private SessionStreamClient openStream(SocketAddress at, ClusterTrust by, UserId user) {
        return SessionStreamClient.open(loop, at, by, user, ADA_SESSION);
    }

    private Nginx proxy(String more) throws Exception {
        return Nginx.open(temp, "", location(more));
    }

    private String location(String more) throws IOException {
        return """
                location = /n2 {
                  proxy_pass http://127.0.0.1:%d%s;
                  proxy_http_version 1.1;
                  proxy_set_header Upgrade $http_upgrade;
                  proxy_set_header Connection upgrade;
                  %s
                }
                """.formatted(port(), PeerWebSocketEndpoint.PATH, more);
    }
}
