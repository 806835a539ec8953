package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.user.Scope;
import org.carrel.session.kind.RawRserveClient;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rosuda.REngine.Rserve.RConnection;

/// Tests a front's public TLS port with a real Rserve. All tests share the front's counters, so a test that closes a
/// connection without logging in must wait until that connection is counted.
@Needs(Needs.Thing.RSERVE)
@Timeout(120)
class FrontTlsPortTest {
    private static final int AUTH_FAILED = 0x41;

    @TempDir
    static Path state;

    private static AuthenticatedFrontFixture fixture;
    private static PemFiles adas;
    private static PemFiles strangers;
    private static int port;

    @BeforeAll
    static void open() throws Exception {
        adas = PemFiles.make(state, "ada");
        strangers = PemFiles.make(state, "stranger");
        port = FreePort.next();
        fixture = new AuthenticatedFrontFixture(
                state,
                RserveFrontFixture.rules()
                        .with(new FrontRules.Encrypted(
                                port, Optional.of(adas.certificate().toString()))));
    }

    @AfterAll
    static void close() throws Exception {
        fixture.close();
    }

    @Test
    void the_java_client_logs_in_with_a_token_and_is_disconnected_when_it_is_revoked() throws Exception {
        RConnection connection = new RConnection(connect(Optional.empty()));
        assertThat(connection.needLogin()).isTrue();
        connection.login("ada", fixture.token(RserveFrontFixture.ADA, Scope.USE));
        assertThat(connection.eval("6 * 7").asInteger()).isEqualTo(42);
        double[] numbers = new double[300_000];
        connection.assign("x", numbers);
        assertThat(connection.eval("x").asDoubles()).hasSize(numbers.length);
        long before = fixture.bench.counts().closedCount(FrontCloseReason.REVOKED);
        for (var each : fixture.auth.tokens().list(RserveFrontFixture.ADA))
            fixture.auth.tokens().revoke(RserveFrontFixture.ADA, each.id());
        Await.until("it is ended", () -> fixture.bench.counts().closedCount(FrontCloseReason.REVOKED) == before + 1);
        assertThatThrownBy(() -> connection.eval("1")).isInstanceOf(Exception.class);
    }

    @Test
    void a_trusted_client_certificate_of_an_allowed_user_needs_no_login() throws Exception {
        RConnection connection = new RConnection(connect(Optional.of(adas)));
        assertThat(connection.needLogin()).isFalse();
        assertThat(connection.eval("1 + 1").asInteger()).isEqualTo(2);
        connection.close();
        long before = rejectedCount();
        try (Socket socket = connect(Optional.of(strangers))) {
            assertThat(new String(socket.getInputStream().readNBytes(32), StandardCharsets.US_ASCII))
                    .as("one that nobody vouches for is none")
                    .contains("ARpt");
        }
        Await.until("the stranger is counted", () -> rejectedCount() == before + 1);
    }

    /// Returns the sum of authentication and handshake failures. A connection that closes right after the client
    /// finishes its handshake may be counted as either.
    private static long rejectedCount() {
        return fixture.bench.counts().closedCount(FrontCloseReason.UNPROVED)
                + fixture.bench.counts().closedCount(FrontCloseReason.HANDSHAKE);
    }

    @Test
    void a_failed_login_gets_the_rserve_error_code_and_never_reaches_r() throws Exception {
        long served = fixture.bench.counts().served();
        long refused = fixture.bench.counts().closedCount(FrontCloseReason.UNPROVED);
        String adas = fixture.token(RserveFrontFixture.ADA, Scope.USE);
        String[] logins = {
            "ada\nwrong",
            "ben\n" + adas,
            "ben\n" + fixture.token(AuthenticatedFrontFixture.BEN, Scope.USE),
            "ada\n" + fixture.token(RserveFrontFixture.ADA, Scope.METRICS),
            "ada",
            "",
            "ada\n" + "x".repeat(8100)
        };
        for (String login : logins) refused(command(1, RawRserveClient.string(login)));
        refused(command(RawRserveClient.EVAL, RawRserveClient.string("1")));
        refused(command(RawRserveClient.SHUTDOWN, new byte[0]));
        refused(command(7, RawRserveClient.string("not asked for a key")));
        refused(command(1, new byte[] {4, 0, 1, 0})); // The declared length exceeds the actual length.
        refused(Arrays.copyOf(RawRserveClient.header(1, 1L << 40).array(), 16));
        assertThat(fixture.bench.counts().served()).isEqualTo(served);
        Await.until(
                "each is counted", () -> fixture.bench.counts().closedCount(FrontCloseReason.UNPROVED) == refused + 12);
    }

    private void refused(byte[] message) throws Exception {
        try (Socket socket = connect(Optional.empty())) {
            assertThat(new String(socket.getInputStream().readNBytes(32), StandardCharsets.US_ASCII))
                    .startsWith("Rsrv0103QAP1\r\n\r\nARpt");
            socket.getOutputStream().write(message);
            ByteBuffer answer =
                    ByteBuffer.wrap(socket.getInputStream().readNBytes(16)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(answer.getInt()).isEqualTo(RawRserveClient.ERROR | AUTH_FAILED << 24);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void a_client_without_tls_gets_no_greeting_and_a_partial_login_blocks_nobody() throws Exception {
        long before = rejectedCount();
        long handshakes = fixture.bench.counts().closedCount(FrontCloseReason.HANDSHAKE);
        for (byte[] garbage : new byte[][] {
            command(RawRserveClient.EVAL, RawRserveClient.string("1")), new byte[4096], {22, 3, 1, 127, -1, 1}
        }) {
            try (Socket plain = new Socket("127.0.0.1", port);
                    Socket half = connect(Optional.empty())) {
                half.getOutputStream().write(new byte[] {1, 0, 0, 0, 9});
                plain.getOutputStream().write(garbage);
                plain.shutdownOutput();
                assertThat(readAll(plain)).doesNotContain("Rsrv");
                try (Socket other = connect(Optional.empty())) {
                    logIn(other, fixture.token(RserveFrontFixture.ADA, Scope.USE));
                }
            }
        }
        Await.until("all six are counted", () -> rejectedCount() == before + 6);
        assertThat(fixture.bench.counts().closedCount(FrontCloseReason.HANDSHAKE))
                .isGreaterThanOrEqualTo(handshakes + 2);
    }

    private static String readAll(Socket socket) {
        try {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException reset) {
            return "";
        }
    }

    private static void logIn(Socket socket, String token) throws IOException {
        socket.getInputStream().readNBytes(32);
        OutputStream out = socket.getOutputStream();
        // Send both commands together, as a client that pipelines requests would.
        byte[] login = command(1, RawRserveClient.string("ada\n" + token));
        byte[] eval = command(RawRserveClient.EVAL, RawRserveClient.string("1L"));
        out.write(ByteBuffer.allocate(login.length + eval.length)
                .put(login)
                .put(eval)
                .array());
        for (int i = 0; i < 2; i++) {
            ByteBuffer answer =
                    ByteBuffer.wrap(socket.getInputStream().readNBytes(16)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(answer.getInt()).isEqualTo(RawRserveClient.OK);
            socket.getInputStream().readNBytes(answer.getInt());
        }
    }

    /// RSclient logs in this way, because it never sends a password in plain text.
    @Test
    void accepts_a_login_encrypted_with_the_requested_rsa_key() throws Exception {
        long served = fixture.bench.counts().served();
        String token = fixture.token(RserveFrontFixture.ADA, Scope.USE);
        try (Socket socket = connect(Optional.empty())) {
            socket.getInputStream().readNBytes(32);
            socket.getOutputStream().write(command(6, RawRserveClient.string("rsa-authkey")));
            ByteBuffer answer =
                    ByteBuffer.wrap(socket.getInputStream().readNBytes(16)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(answer.getInt()).isEqualTo(RawRserveClient.OK);
            byte[] shown = socket.getInputStream().readNBytes(answer.getInt());
            byte[] login = ("ada\n" + token + "\n\0").getBytes(StandardCharsets.US_ASCII);
            byte[] plain = ByteBuffer.allocate(4 + 32 + 4 + login.length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(shown, 0, 36)
                    .putInt(login.length)
                    .put(login)
                    .array();
            Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
            cipher.init(Cipher.ENCRYPT_MODE, key(shown));
            byte[] sealed = cipher.doFinal(plain);
            byte[] parameter = ByteBuffer.allocate(4 + sealed.length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(5 | sealed.length << 8)
                    .put(sealed)
                    .array();
            socket.getOutputStream().write(command(7, parameter));
            answer = ByteBuffer.wrap(socket.getInputStream().readNBytes(16)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(answer.getInt()).isEqualTo(RawRserveClient.OK);
            // The front connects to R after its reply, which would change the count during the next test.
            Await.until("it reaches R", () -> fixture.bench.counts().served() > served);
        }
    }

    /// Parses the server's RSA key, which always has a 257-byte modulus and a 3-byte exponent.
    private static PublicKey key(byte[] shown) throws Exception {
        int modulus = 36 + 4 + 4 + 4;
        return KeyFactory.getInstance("RSA")
                .generatePublic(new RSAPublicKeySpec(
                        new BigInteger(Arrays.copyOfRange(shown, modulus, modulus + 257)),
                        new BigInteger(Arrays.copyOfRange(shown, modulus + 257 + 2, shown.length))));
    }

    private static byte[] command(int command, byte[] parameters) {
        return ByteBuffer.allocate(16 + parameters.length)
                .put(RawRserveClient.header(command, parameters.length))
                .put(parameters)
                .array();
    }

    /// Opens a TLS connection.
    /// @param own the client certificate to present, if any
    private static Socket connect(Optional<PemFiles> own) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "portal", ServerKey.certificates(fixture.files.certificate()).getFirst());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.isPresent() ? keys(own.get()) : null, trust.getTrustManagers(), null);
        return context.getSocketFactory().createSocket("127.0.0.1", port);
    }

    private static KeyManager[] keys(PemFiles files) throws Exception {
        ServerKey pair = ServerKey.read(files.certificate(), files.key());
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", pair.key(), new char[0], pair.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        return keys.getKeyManagers();
    }
}
