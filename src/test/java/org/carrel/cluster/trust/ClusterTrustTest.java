package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.carrel.cluster.trust.PeerRefusals.Cause;
import org.carrel.domain.machine.NodeId;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests mutual TLS between cluster nodes over real sockets, and the rejection of all other peers.
class ClusterTrustTest {
    private static final Set<Role> BOTH = Set.of(Role.AGENT, Role.GATEWAY);

    @TempDir
    private Path temp;

    private final TestClock clock = new TestClock();
    private final List<ClusterTrust> opened = new ArrayList<>();
    private Path key;

    @BeforeEach
    void cluster() throws IOException {
        key = temp.resolve("key");
        ClusterKey.create(key, new ClusterName("lab"), clock.instant());
    }

    @AfterEach
    void close() {
        opened.forEach(ClusterTrust::close);
    }

    @Test
    void two_nodes_of_a_cluster_authenticate_each_other_by_id_and_role() throws Exception {
        ClusterTrust one = node("one", Set.of(Role.GATEWAY));
        ClusterTrust two = node("two", Set.of(Role.AGENT));
        HandshakeResult met = handshake(one.mutual(Set.of(Role.AGENT)), two.mutual(Set.of(Role.GATEWAY)));
        assertThat(met.byClient()).contains(new Peer(two.node(), Set.of(Role.AGENT)));
        assertThat(met.byServer()).contains(new Peer(one.node(), Set.of(Role.GATEWAY)));
        assertThat(met.protocol()).isEqualTo("TLSv1.3");
    }

    @Test
    void the_server_rejects_a_client_without_a_certificate() throws Exception {
        ClusterTrust one = node("one", BOTH);
        SSLContext without = SSLContext.getInstance("TLSv1.3");
        without.init(new KeyManager[0], new TrustManager[] {one.mutual(BOTH).trustManager()}, null);
        assertThatThrownBy(() -> handshake(without, one.mutual(BOTH))).isInstanceOf(IOException.class);
    }

    @Test
    void nodes_of_different_clusters_with_the_same_name_reject_each_other() throws Exception {
        Path foreign = temp.resolve("foreign");
        ClusterKey.create(foreign, new ClusterName("lab"), clock.instant());
        ClusterTrust stranger = closeAfterTest(ClusterTrust.open(foreign, temp.resolve("stranger"), BOTH, clock));
        ClusterTrust one = node("one", BOTH);
        assertThatThrownBy(() -> handshake(stranger.mutual(BOTH), one.mutual(BOTH)))
                .isInstanceOf(IOException.class);
        assertThat(stranger.refusals().count(Cause.FOREIGN)).isEqualTo(1);
        assertThatThrownBy(() -> handshake(trusting(stranger), one.mutual(BOTH)))
                .isInstanceOf(IOException.class);
        assertThat(one.refusals().count(Cause.FOREIGN)).isEqualTo(1);
    }

    @Test
    void rejects_a_certificate_without_the_required_role() throws Exception {
        ClusterTrust agent = node("agent", Set.of(Role.AGENT));
        ClusterTrust one = node("one", BOTH);
        assertThatThrownBy(() -> handshake(agent.mutual(BOTH), one.mutual(Set.of(Role.GATEWAY))))
                .isInstanceOf(IOException.class);
        assertThat(one.refusals().count(Cause.ROLE)).isEqualTo(1);
    }

    @Test
    void expired_and_not_yet_valid_certificates_are_rejected_and_counted_separately() throws Exception {
        ClusterTrust one = node("one", BOTH);
        Instant now = clock.instant();
        assertRejected(one, contextValidBetween(now.minus(Duration.ofDays(2)), now));
        assertThat(one.refusals().count(Cause.EXPIRED)).isEqualTo(1);
        assertRejected(one, contextValidBetween(now.plusSeconds(1), now.plus(Duration.ofDays(2))));
        assertThat(one.refusals().count(Cause.EARLY)).isEqualTo(1);
    }

    @Test
    void rejects_the_cluster_certificate_as_a_node_certificate() throws Exception {
        ClusterTrust one = node("one", BOTH);
        ClusterKey cluster = ClusterKey.open(key);
        PeerCertificateVerifier check =
                (PeerCertificateVerifier) one.mutual(BOTH).trustManager();
        assertThatThrownBy(() -> check.checkClientTrusted(new X509Certificate[] {cluster.certificate()}, "EC"))
                .hasMessageContaining("not a node certificate");
        assertThat(one.refusals().count(Cause.SHAPE)).isEqualTo(1);
    }

    @Test
    void a_certificate_is_renewed_at_two_thirds_of_its_lifetime_without_a_restart() throws Exception {
        ClusterTrust one = node("one", BOTH);
        ClusterTrust two = node("two", BOTH);
        MutualTls client = one.mutual(BOTH);
        MutualTls server = two.mutual(BOTH);
        X509Certificate first = two.certificate();
        clock.advance(Duration.ofDays(59));
        two.renewIfDue();
        assertThat(two.certificate()).isEqualTo(first);
        clock.advance(Duration.ofDays(2));
        two.renewIfDue();
        one.renewIfDue();
        assertThat(two.certificate()).isNotEqualTo(first);
        clock.advance(Duration.ofDays(50));
        assertThat(handshake(client, server).byClient())
                .as("the first one would have expired")
                .contains(new Peer(two.node(), BOTH));
        two.close();
        assertThat(node("two", BOTH).certificate()).as("it is on disk too").isEqualTo(two.certificate());
    }

    @Test
    void a_certificate_issued_with_a_wrong_clock_is_reissued() throws Exception {
        ClusterTrust one = node("one", BOTH);
        X509Certificate first = one.certificate();
        clock.advance(Duration.ofDays(-400));
        one.renewIfDue();
        assertThat(one.certificate()).isNotEqualTo(first);
        clock.advance(Duration.ofDays(400));
        one.renewIfDue();
        assertThat(handshake(node("two", BOTH).mutual(BOTH), one.mutual(BOTH)).byClient())
                .isPresent();
    }

    @Test
    void a_certificate_has_the_configured_roles_and_is_reissued_when_they_change() throws Exception {
        for (Set<Role> roles : List.of(BOTH, Set.of(Role.AGENT), Set.of(Role.GATEWAY), BOTH)) {
            ClusterTrust one = node("one", roles);
            assertThat(Peer.of(one.certificate()).orElseThrow().roles()).isEqualTo(roles);
            assertThat(one.roles()).isEqualTo(roles);
            one.close();
            assertThat(node("one", roles).certificate()).as("and stays").isEqualTo(one.certificate());
        }
    }

    @Test
    void a_damaged_or_foreign_certificate_is_reissued() throws Exception {
        node("one", BOTH).close();
        Path file = temp.resolve("one/certificate.pem");
        byte[] sound = Files.readAllBytes(file);
        for (byte[] content : new byte[][] {{}, java.util.Arrays.copyOf(sound, sound.length / 2), new byte[300]}) {
            Files.write(file, content);
            assertThat(node("one", BOTH).certificate()).isNotNull();
        }
        Path foreign = temp.resolve("foreign");
        ClusterKey.create(foreign, new ClusterName("lab"), clock.instant());
        ClusterTrust moved = closeAfterTest(ClusterTrust.open(foreign, temp.resolve("one"), BOTH, clock));
        moved.certificate().verify(ClusterKey.open(foreign).certificate().getPublicKey());
    }

    @Test
    void a_cloned_disk_gets_its_own_certificate() throws Exception {
        Path directory = temp.resolve("card");
        ClusterKey cluster = ClusterKey.open(key);
        MachineFingerprint here = new MachineFingerprint(Optional.empty(), Set.of("1111111111111111"));
        MachineFingerprint there = new MachineFingerprint(Optional.empty(), Set.of("2222222222222222"));
        ClusterTrust first =
                closeAfterTest(ClusterTrust.open(cluster, NodeIdentity.open(directory, here), directory, BOTH, clock));
        ClusterTrust copy =
                closeAfterTest(ClusterTrust.open(cluster, NodeIdentity.open(directory, there), directory, BOTH, clock));
        assertThat(Peer.of(copy.certificate()).orElseThrow().node())
                .isEqualTo(copy.node())
                .isNotEqualTo(first.node());
    }

    @Test
    void an_existing_tls_session_is_checked_again_and_an_expired_peer_is_rejected() throws Exception {
        ClusterTrust one = node("one", BOTH);
        ClusterTrust two = node("two", BOTH);
        MutualTls client = one.mutual(BOTH);
        try (SSLServerSocket listener = listener(two.mutual(BOTH));
                SSLSocket socket = dial(client.context(), listener)) {
            CompletableFuture<Void> served = serve(listener, session -> null).thenAccept(nothing -> {});
            socket.startHandshake();
            assertThat(client.peer(socket.getSession())).isPresent();
            clock.advance(Duration.ofDays(91));
            assertThat(client.peer(socket.getSession())).isEmpty();
            socket.close();
            served.get();
        }
        assertThat(one.refusals().count(Cause.EXPIRED)).isEqualTo(1);
    }

    private void assertRejected(ClusterTrust by, SSLContext who) {
        assertThatThrownBy(() -> handshake(who, by.mutual(BOTH))).isInstanceOf(IOException.class);
    }

    /// @param byClient the server's identity as seen by the client
    record HandshakeResult(Optional<Peer> byClient, Optional<Peer> byServer, String protocol) {}

    private static HandshakeResult handshake(MutualTls client, MutualTls server) throws Exception {
        try (SSLServerSocket listener = listener(server);
                SSLSocket socket = dial(client.context(), listener)) {
            CompletableFuture<Optional<Peer>> served = serve(listener, server::peer);
            socket.startHandshake();
            int answered = socket.getInputStream().read();
            Optional<Peer> seen = client.peer(socket.getSession());
            if (answered < 0) throw new IOException("hung up on");
            return new HandshakeResult(seen, served.get(), socket.getSession().getProtocol());
        }
    }

    private static void handshake(SSLContext client, MutualTls server) throws Exception {
        try (SSLServerSocket listener = listener(server);
                SSLSocket socket = dial(client, listener)) {
            CompletableFuture<Optional<Peer>> served = serve(listener, server::peer);
            socket.startHandshake();
            if (socket.getInputStream().read() < 0) throw new IOException("hung up on");
            served.get();
        }
    }

    private static SSLServerSocket listener(MutualTls server) throws IOException {
        SSLServerSocket listener = (SSLServerSocket)
                server.context().getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
        listener.setNeedClientAuth(true);
        return listener;
    }

    private static SSLSocket dial(SSLContext client, SSLServerSocket listener) throws IOException {
        SSLSocket socket = (SSLSocket)
                client.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), listener.getLocalPort());
        socket.setSoTimeout(10_000);
        return socket;
    }

    private interface PeerLookup {
        Optional<Peer> at(javax.net.ssl.SSLSession session);
    }

    private static CompletableFuture<Optional<Peer>> serve(SSLServerSocket listener, PeerLookup look) {
        CompletableFuture<Optional<Peer>> seen = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> {
            try (SSLSocket socket = (SSLSocket) listener.accept()) {
                socket.setSoTimeout(10_000);
                socket.startHandshake();
                socket.getOutputStream().write(1);
                // Report the result before closing the socket, because closing waits for the peer to close too.
                seen.complete(look.at(socket.getSession()));
            } catch (IOException refused) {
                seen.complete(Optional.empty());
            }
        });
        return seen;
    }

    /// Returns a client context with a certificate of this cluster that has the given validity period.
    private SSLContext contextValidBetween(Instant from, Instant until) throws Exception {
        ClusterKey cluster = ClusterKey.open(key);
        KeyPair keys = Certificates.newKeys();
        return holding(
                keys,
                Certificates.ofNode(cluster, new NodeId("0123456789abcdef"), BOTH, keys.getPublic(), from, until));
    }

    /// Returns a context that presents the foreign node's certificate and accepts any server certificate.
    private static SSLContext trusting(ClusterTrust stranger) throws Exception {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(
                new KeyManager[] {stranger.mutual(BOTH).keyManager()}, new TrustManager[] {new TrustingAll()}, null);
        return context;
    }

    private static SSLContext holding(KeyPair keys, X509Certificate certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", keys.getPrivate(), new char[0], new X509Certificate[] {certificate});
        KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(factory.getKeyManagers(), new TrustManager[] {new TrustingAll()}, null);
        return context;
    }

    private static final class TrustingAll extends javax.net.ssl.X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String how) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String how) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String how, java.net.Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String how, java.net.Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String how, javax.net.ssl.SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String how, javax.net.ssl.SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private ClusterTrust node(String name, Set<Role> roles) throws IOException {
        return closeAfterTest(ClusterTrust.open(key, temp.resolve(name), roles, clock));
    }

    private ClusterTrust closeAfterTest(ClusterTrust trust) {
        opened.add(trust);
        return trust;
    }
}
