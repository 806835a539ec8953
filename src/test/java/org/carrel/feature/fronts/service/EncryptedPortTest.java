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
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.user.Scope;
import org.carrel.session.kind.Qap;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.PemFiles;
import org.carrel.cluster.trust.ServerKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rosuda.REngine.Rserve.RConnection;

/// The port for everybody, before a real Rserve. All tests share its counts, so who leaves a connection without a login
/// waits until that is counted.
@Needs(Needs.Thing.RSERVE)
@Timeout(120)
class EncryptedPortTest {
    private static final int NOT_PROVED = 0x41;

    @TempDir
    static Path state;

    private static FrontHouse house;
    private static PemFiles adas;
    private static PemFiles strangers;
    private static int port;

    @BeforeAll
    static void open() throws Exception {
        adas = PemFiles.make(state, "ada");
        strangers = PemFiles.make(state, "stranger");
        port = FreePort.next();
        house = new FrontHouse(
                state,
                RserveBench.rules()
                        .with(new FrontRules.Encrypted(
                                port, Optional.of(adas.certificate().toString()))));
    }

    @AfterAll
    static void close() throws Exception {
        house.close();
    }

    @Test
    void the_java_client_logs_in_with_a_token_and_is_ended_when_that_is_revoked() throws Exception {
        RConnection connection = new RConnection(connect(Optional.empty()));
        assertThat(connection.needLogin()).isTrue();
        connection.login("ada", house.token(RserveBench.ADA, Scope.USE));
        assertThat(connection.eval("6 * 7").asInteger()).isEqualTo(42);
        double[] numbers = new double[300_000];
        connection.assign("x", numbers);
        assertThat(connection.eval("x").asDoubles()).hasSize(numbers.length);
        long before = house.bench.counts().of(Ended.REVOKED);
        for (var each : house.auth.tokens().list(RserveBench.ADA))
            house.auth.tokens().revoke(RserveBench.ADA, each.id());
        Await.until("it is ended", () -> house.bench.counts().of(Ended.REVOKED) == before + 1);
        assertThatThrownBy(() -> connection.eval("1")).isInstanceOf(Exception.class);
    }

    @Test
    void a_certificate_of_a_user_who_is_named_needs_no_login() throws Exception {
        RConnection connection = new RConnection(connect(Optional.of(adas)));
        assertThat(connection.needLogin()).isFalse();
        assertThat(connection.eval("1 + 1").asInteger()).isEqualTo(2);
        connection.close();
        long before = turnedAway();
        try (Socket socket = connect(Optional.of(strangers))) {
            assertThat(new String(socket.getInputStream().readNBytes(32), StandardCharsets.US_ASCII))
                    .as("one that nobody vouches for is none")
                    .contains("ARpt");
        }
        Await.until("the stranger is counted", () -> turnedAway() == before + 1);
    }

    /// A connection that ends right after the client's side of the handshake may be counted as either.
    private static long turnedAway() {
        return house.bench.counts().of(Ended.UNPROVED) + house.bench.counts().of(Ended.HANDSHAKE);
    }

    @Test
    void who_proves_nothing_hears_it_as_from_rserve_and_no_r_is_asked_for() throws Exception {
        long served = house.bench.counts().served();
        long refused = house.bench.counts().of(Ended.UNPROVED);
        String adas = house.token(RserveBench.ADA, Scope.USE);
        String[] logins = {
            "ada\nwrong",
            "ben\n" + adas,
            "ben\n" + house.token(FrontHouse.BEN, Scope.USE),
            "ada\n" + house.token(RserveBench.ADA, Scope.METRICS),
            "ada",
            "",
            "ada\n" + "x".repeat(8100)
        };
        for (String login : logins) refused(command(1, Qap.string(login)));
        refused(command(Qap.EVAL, Qap.string("1")));
        refused(command(Qap.SHUTDOWN, new byte[0]));
        refused(command(7, Qap.string("not asked for a key")));
        refused(command(1, new byte[] {4, 0, 1, 0})); // says that it is longer than it is
        refused(Arrays.copyOf(Qap.header(1, 1L << 40).array(), 16));
        assertThat(house.bench.counts().served()).isEqualTo(served);
        Await.until("each is counted", () -> house.bench.counts().of(Ended.UNPROVED) == refused + 12);
    }

    private void refused(byte[] message) throws Exception {
        try (Socket socket = connect(Optional.empty())) {
            assertThat(new String(socket.getInputStream().readNBytes(32), StandardCharsets.US_ASCII))
                    .startsWith("Rsrv0103QAP1\r\n\r\nARpt");
            socket.getOutputStream().write(message);
            ByteBuffer answer =
                    ByteBuffer.wrap(socket.getInputStream().readNBytes(16)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(answer.getInt()).isEqualTo(Qap.ERROR | NOT_PROVED << 24);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void who_speaks_no_tls_hears_nothing_and_half_a_login_holds_nobody_up() throws Exception {
        long before = turnedAway();
        long handshakes = house.bench.counts().of(Ended.HANDSHAKE);
        for (byte[] garbage :
                new byte[][] {command(Qap.EVAL, Qap.string("1")), new byte[4096], {22, 3, 1, 127, -1, 1}}) {
            try (Socket plain = new Socket("127.0.0.1", port);
                    Socket half = connect(Optional.empty())) {
                half.getOutputStream().write(new byte[] {1, 0, 0, 0, 9});
                plain.getOutputStream().write(garbage);
                plain.shutdownOutput();
                assertThat(heard(plain)).doesNotContain("Rsrv");
                try (Socket other = connect(Optional.empty())) {
                    logIn(other, house.token(RserveBench.ADA, Scope.USE));
                }
            }
        }
        Await.until("all six are counted", () -> turnedAway() == before + 6);
        assertThat(house.bench.counts().of(Ended.HANDSHAKE)).isGreaterThanOrEqualTo(handshakes + 2);
    }

    private static String heard(Socket socket) {
        try {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException reset) {
            return "";
        }
    }

    private static void logIn(Socket socket, String token) throws IOException {
        socket.getInputStream().readNBytes(32);
        OutputStream out = socket.getOutputStream();
        // both at once, as a program may that is in a hurry
        byte[] login = command(1, Qap.string("ada\n" + token));
        byte[] eval = command(Qap.EVAL, Qap.string("1L"));
        out.write(ByteBuffer.allocate(login.length + eval.length)
                .put(login)
                .put(eval)
                .array());
        for (int i = 0; i < 2; i++) {
            ByteBuffer answer =
                    ByteBuffer.wrap(socket.getInputStream().readNBytes(16)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(answer.getInt()).isEqualTo(Qap.OK);
            socket.getInputStream().readNBytes(answer.getInt());
        }
    }

    /// As RSclient does it, which never sends a password plainly.
    @Test
    void a_login_may_come_encrypted_for_the_key_that_was_asked_for() throws Exception {
        String token = house.token(RserveBench.ADA, Scope.USE);
        try (Socket socket = connect(Optional.empty())) {
            socket.getInputStream().readNBytes(32);
            socket.getOutputStream().write(command(6, Qap.string("rsa-authkey")));
            ByteBuffer answer =
                    ByteBuffer.wrap(socket.getInputStream().readNBytes(16)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(answer.getInt()).isEqualTo(Qap.OK);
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
            assertThat(answer.getInt()).isEqualTo(Qap.OK);
        }
    }

    /// A modulus of 257 bytes and an exponent of 3, as this key always has them.
    private static PublicKey key(byte[] shown) throws Exception {
        int modulus = 36 + 4 + 4 + 4;
        return KeyFactory.getInstance("RSA")
                .generatePublic(new RSAPublicKeySpec(
                        new BigInteger(Arrays.copyOfRange(shown, modulus, modulus + 257)),
                        new BigInteger(Arrays.copyOfRange(shown, modulus + 257 + 2, shown.length))));
    }

    private static byte[] command(int command, byte[] parameters) {
        return ByteBuffer.allocate(16 + parameters.length)
                .put(Qap.header(command, parameters.length))
                .put(parameters)
                .array();
    }

    /// @param own certificate that is shown
    private static Socket connect(Optional<PemFiles> own) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "portal", ServerKey.certificates(house.files.certificate()).getFirst());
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
