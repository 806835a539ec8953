package org.carrel.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.JoinToken;
import org.carrel.cluster.trust.JoiningNode;
import org.carrel.cluster.trust.Role;
import org.carrel.peer.rpc.PeerClusterFixture;
import org.carrel.peer.rpc.RemoteCertificateRenewal;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests joining a cluster with a join token, using real sockets.
class JoinTest {
    @TempDir
    private Path temp;

    private final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();
    private PeerClusterFixture lab;
    private ClusterTrust inviting;
    private PeerServer peerServer;
    private JoinServer joinServer;

    @BeforeEach
    void open() throws IOException {
        lab = new PeerClusterFixture(temp);
        inviting = lab.node("inviting", ClusterKeyFixture.BOTH_ROLES);
        joinServer = newJoinServer(inviting);
        peerServer = openPeerServer(inviting, joinServer);
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    private JoinServer newJoinServer(ClusterTrust node) {
        return new JoinServer(node.issuer().orElseThrow(), _ -> false, this::peerAddresses, audited::add);
    }

    private List<String> peerAddresses() {
        return List.of("127.0.0.1:" + peerServer.address().getPort());
    }

    private PeerServer openPeerServer(ClusterTrust node, JoinServer joinServer) throws IOException {
        FakeAgent agent = FakeAgent.withApps();
        return lab.closeLater(new PeerServer(
                new java.net.InetSocketAddress(java.net.InetAddress.getLoopbackAddress(), 0),
                PeerServerLimits.DEFAULT,
                node,
                _ -> new Verdict.Absent(),
                agent,
                lab.server(node, agent),
                Optional.of(joinServer),
                OptionalInt.empty()));
    }

    /// Fetches the inviting node's sessions as a gateway would.
    private Map<?, ?> sessions(PeerCalls calls) throws IOException, InterruptedException {
        return calls.call(
                peerServer.address(),
                "/v1/sessions",
                Role.ALL,
                Map.of("waitMillis", 0),
                Map.class,
                Duration.ofSeconds(20));
    }

    private JoinToken invite() {
        return joinServer.invite(Duration.ofMinutes(15), Role.ALL).orElseThrow();
    }

    private JoiningNode newcomer(JoinToken token, String name) throws IOException {
        return new JoiningNode(token, temp.resolve(name), InstantSource.system());
    }

    private void assertRefused(JoinToken token, String reason) {
        assertThatIOException()
                .isThrownBy(() -> JoinClient.join(newcomer(token, "stranger"), temp.resolve("strangers")))
                .withMessageContaining(reason);
        assertThat(temp.resolve("strangers")).doesNotExist();
    }

    @Test
    void a_machine_with_a_token_joins_and_can_call_peers_and_renew_its_certificate() throws Exception {
        JoiningNode newcomer = newcomer(invite(), "joined");
        assertThat(JoinClient.join(newcomer, temp.resolve("key2")).value()).isEqualTo("lab");
        ClusterTrust joined = lab.closeLater(ClusterTrust.open(
                temp.resolve("key2"), temp.resolve("joined"), ClusterKeyFixture.BOTH_ROLES, InstantSource.system()));
        assertThat(joined.node()).isEqualTo(newcomer.node());
        PeerCalls calls = lab.closeLater(new PeerCalls(joined));
        Map<?, ?> known = sessions(calls);
        assertThat(known.get("nodeId")).isEqualTo(inviting.node().value());
        assertThat(audited).singleElement().satisfies(entry -> {
            assertThat(entry.what()).isEqualTo(Audit.EventType.NODE_JOIN);
            assertThat(entry.outcome()).isEqualTo(Audit.Entry.OK);
            assertThat(entry.more()).containsEntry("node", joined.node().value());
        });
        byte[] renewed = new RemoteCertificateRenewal(calls, () -> List.of(peerServer.address()))
                .renew(newcomer.request(), Role.ALL);
        X509Certificate certificate = (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(renewed));
        assertThat(certificate.getSubjectX500Principal().getName())
                .contains("CN=" + joined.node().value());
    }

    @Test
    void a_machine_invited_as_an_agent_cannot_get_other_roles() throws Exception {
        JoinToken token =
                joinServer.invite(Duration.ofMinutes(15), Set.of(Role.AGENT)).orElseThrow();
        JoinClient.join(newcomer(token, "joined"), temp.resolve("key2"));
        ClusterTrust joined = lab.closeLater(ClusterTrust.open(
                temp.resolve("key2"), temp.resolve("joined"), Set.of(Role.AGENT), InstantSource.system()));
        PeerCalls calls = lab.closeLater(new PeerCalls(joined));
        RemoteCertificateRenewal renewal = new RemoteCertificateRenewal(calls, () -> List.of(peerServer.address()));
        byte[] request = newcomer(token, "joined").request();
        assertThatIOException()
                .isThrownBy(() -> renewal.renew(request, Role.ALL))
                .withMessageContaining("requested a role that its join token does not allow");
        assertThat(renewal.renew(request, Set.of(Role.AGENT))).isNotEmpty();
        assertThatIOException()
                .isThrownBy(() -> sessions(calls))
                .withMessageContaining("/v1/sessions requires the role gateway");
    }

    @Test
    void used_unknown_and_damaged_tokens_are_refused_counted_and_audited() throws Exception {
        JoinToken token = invite();
        JoinClient.join(newcomer(token, "joined"), temp.resolve("key2"));
        audited.clear();
        assertRefused(token, "already been used");
        assertThat(audited).singleElement().satisfies(entry -> {
            assertThat(entry.outcome()).contains("used");
            assertThat(entry.more()).containsEntry("token", token.id());
            assertThat(entry.toString()).doesNotContain(token.secret());
        });
        assertRefused(
                new JoinToken(token.fingerprint(), token.id(), "0".repeat(32), token.expires(), token.peerAddresses()),
                "does not recognize the token");
        assertThat(peerServer.counts().rejections(RejectionReason.JOIN)).isEqualTo(2);
    }

    @Test
    void the_secret_is_never_sent_to_a_node_of_another_cluster() throws Exception {
        PeerClusterFixture other = lab.closeLater(new PeerClusterFixture(temp.resolve("other")));
        ClusterTrust stranger = other.node("stranger", ClusterKeyFixture.BOTH_ROLES);
        JoinServer strangers = newJoinServer(stranger);
        PeerServer trap = openPeerServer(stranger, strangers);
        strangers.invite(Duration.ofMinutes(15), Role.ALL).orElseThrow();
        JoinToken token = invite();
        JoinToken misled = new JoinToken(
                token.fingerprint(),
                token.id(),
                token.secret(),
                token.expires(),
                List.of("127.0.0.1:" + trap.address().getPort()));
        assertRefused(misled, "the token is for a different cluster");
        assertThat(audited).as("nothing was said to it").isEmpty();
        assertThat(JoinClient.join(newcomer(token, "joined"), temp.resolve("key2"))
                        .value())
                .as("the token still holds")
                .isEqualTo("lab");
    }

    @Test
    void without_an_invitation_clients_without_a_certificate_fail_the_handshake() throws Exception {
        JoinToken guessed = new JoinToken(
                "0".repeat(64),
                "00000000",
                "0".repeat(32),
                InstantSource.system().instant(),
                peerAddresses());
        assertRefused(guessed, "did not accept this machine's join token");
        assertThat(audited).isEmpty();
    }

    @Test
    void a_joining_machine_can_reach_only_the_join_service() throws Exception {
        JoinToken token = invite();
        for (String alpn : List.of("carrel-api/1", "carrel-session/1", "h2", "http/1.1"))
            assertThatIOException().as(alpn).isThrownBy(() -> handshake(token, PeerSniHandler.JOIN_SERVER_NAME, alpn));
        assertThatIOException()
                .as("by the usual way the desk isn't there")
                .isThrownBy(() -> handshake(token, "n1.example", JoinRequestHandler.ALPN));
    }

    @Test
    void rejects_malformed_requests_and_disconnects() throws Exception {
        JoinToken token = invite();
        for (String message : List.of(
                "{}",
                "[]",
                "null",
                "{\"id\":1",
                "x".repeat(100),
                "{\"id\":\"a\",\"secret\":\"b\"," + "\"node\":\"c\",\"request\":\"d\"}"))
            try (SSLSocket socket = handshake(token, PeerSniHandler.JOIN_SERVER_NAME, JoinRequestHandler.ALPN)) {
                byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeShort(bytes.length);
                out.write(bytes);
                out.flush();
                DataInputStream in = new DataInputStream(socket.getInputStream());
                String answer = new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.UTF_8);
                assertThat(answer).as(message).contains("refused").contains("\"certificate\":null");
                assertThat(in.read()).isEqualTo(-1);
            }
        try (SSLSocket socket = handshake(token, PeerSniHandler.JOIN_SERVER_NAME, JoinRequestHandler.ALPN)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeShort(JoinRequestHandler.MAX_MESSAGE_BYTES + 1);
            out.flush();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        Await.until("all are counted", () -> peerServer.counts().rejections(RejectionReason.JOIN) == 7);
        assertThat(audited).as("one a second, not one each").hasSizeBetween(1, 6);
        assertThat(JoinClient.join(newcomer(token, "joined"), temp.resolve("key2"))
                        .value())
                .isEqualTo("lab");
    }

    @Test
    @Tag("slow")
    void idle_join_connections_have_a_separate_limit_and_time_out() throws Exception {
        JoinToken token = invite();
        try (SSLSocket idle = handshake(token, PeerSniHandler.JOIN_SERVER_NAME, JoinRequestHandler.ALPN)) {
            assertThat(idle.getInputStream().read()).as("hung up on").isEqualTo(-1);
        }
        int places = 0;
        while (joinServer.tryAcquire()) places++;
        assertThat(places).isLessThan(PeerServerLimits.DEFAULT.handshakes());
        try (SSLSocket crowded = handshake(token, PeerSniHandler.JOIN_SERVER_NAME, JoinRequestHandler.ALPN)) {
            assertThat(crowded.getInputStream().read()).isEqualTo(-1);
        }
        joinServer.release();
        assertThat(JoinClient.join(newcomer(token, "joined"), temp.resolve("key2"))
                        .value())
                .isEqualTo("lab");
    }

    private SSLSocket handshake(JoinToken token, String name, String alpn) throws IOException {
        Socket plain = new Socket("127.0.0.1", peerServer.address().getPort());
        plain.setSoTimeout(20_000);
        SSLSocket socket = (SSLSocket) newcomer(token, "stranger")
                .tls()
                .getSocketFactory()
                .createSocket(plain, "door", peerServer.address().getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(name)));
        parameters.setApplicationProtocols(new String[] {alpn});
        socket.setSSLParameters(parameters);
        try {
            socket.startHandshake();
            // In TLS 1.3, the server's rejection of the client arrives after the handshake.
            if (!alpn.equals(JoinRequestHandler.ALPN) || !name.equals(PeerSniHandler.JOIN_SERVER_NAME)) {
                if (socket.getInputStream().read() < 0) throw new IOException("hung up on");
            }
            return socket;
        } catch (IOException refused) {
            socket.close();
            throw refused;
        }
    }
}
