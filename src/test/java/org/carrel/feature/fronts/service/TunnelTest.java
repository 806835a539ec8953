package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLException;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.feature.fronts.tunnel.RemoteFront;
import org.carrel.feature.fronts.tunnel.Tunnel;
import org.carrel.feature.fronts.tunnel.TunnelRefusedException;
import org.carrel.domain.user.Scope;
import org.carrel.base.file.CaFile;
import org.carrel.session.kind.Qap;
import org.carrel.base.http.client.WebProxy;
import org.carrel.support.Await;
import org.carrel.support.ConnectProxy;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rosuda.REngine.Rserve.RConnection;

/// From a program's port through a WebSocket, TLS and the front to a real Rserve.
@Needs(Needs.Thing.RSERVE)
@Timeout(120)
class TunnelTest {
    @TempDir
    static Path state;

    private static FrontHouse house;
    private final List<String> troubles = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void open() throws Exception {
        house = new FrontHouse(state, RserveBench.rules());
    }

    @AfterAll
    static void close() throws Exception {
        house.close();
    }

    @AfterEach
    void closeTunnels() throws Exception {
        for (AutoCloseable each : opened.reversed()) each.close();
    }

    @Test
    void the_java_client_works_through_it_and_a_proxy_with_vectors_of_17_megabytes_both_ways() throws Exception {
        ConnectProxy proxy = new ConnectProxy();
        opened.add(proxy);
        RemoteFront far =
                far("rserve", house.token(RserveBench.ADA, Scope.USE), Optional.of(WebProxy.parse(proxy.url())));
        RConnection connection = new RConnection("127.0.0.1", tunnel(far).getPort());
        double[] numbers = new double[2_200_000];
        for (int i = 0; i < numbers.length; i++) numbers[i] = i;
        connection.assign("x", numbers);
        assertThat(connection.eval("sum(x)").asDouble()).isEqualTo(2_419_998_900_000.0);
        assertThat(connection.eval("rev(rev(x))").asDoubles()).isEqualTo(numbers);
        connection.close();
        Await.until("R is free again", () -> house.bench.counts().open() == 0);
        assertThat(proxy.heads()).singleElement().asString().startsWith("CONNECT localhost:");
        assertThat(troubles).isEmpty();
    }

    @Test
    void who_is_refused_hears_it_in_rserves_words_and_the_tunnel_says_why() throws Exception {
        refused(
                "engine",
                house.token(FrontHouse.BEN, Scope.USE),
                404,
                0x62,
                "neither you nor any of your groups has access");
        refused("nothing", house.token(RserveBench.ADA, Scope.USE), 404, 0x62, "the service does not exist");
        refused("engine", "carrel_" + "x".repeat(43), 401, 0x41, "unknown, revoked or expired");
        refused("engine", house.token(RserveBench.ADA, Scope.METRICS), 403, 0x41, "scope \"use\"");
    }

    private void refused(String app, String token, int status, int said, String why) throws Exception {
        RemoteFront far = far(app, token, Optional.empty());
        assertThatThrownBy(far::check)
                .hasMessageContaining(why)
                .isInstanceOfSatisfying(
                        TunnelRefusedException.class,
                        it -> assertThat(it.status()).isEqualTo(status));
        try (Qap program = Qap.connect(tunnel(far))) {
            assertThat(program.eval("1").status()).isEqualTo(said);
            assertThat(program.isAtEnd()).isTrue();
        }
        assertThat(troubles.removeLast()).contains(why);
    }

    @Test
    void a_revoked_token_ends_what_it_had_opened() throws Exception {
        String token = house.token(RserveBench.ADA, Scope.USE);
        RemoteFront far = far("engine", token, Optional.empty());
        far.check();
        try (Qap program = Qap.connect(tunnel(far))) {
            assertThat(program.number("1 + 1")).isEqualTo(2);
            long before = house.bench.counts().of(Ended.REVOKED);
            for (var each : house.auth.tokens().list(RserveBench.ADA))
                house.auth.tokens().revoke(RserveBench.ADA, each.id());
            assertThat(program.isAtEnd()).isTrue();
            Await.until("it is counted", () -> house.bench.counts().of(Ended.REVOKED) == before + 1);
        }
    }

    @Test
    void losing_the_group_ends_what_it_had_opened() throws Exception {
        house.users.setGroups("ben", "analysts");
        try (Qap program =
                Qap.connect(tunnel(far("engine", house.token(FrontHouse.BEN, Scope.USE), Optional.empty())))) {
            assertThat(program.number("1 + 1")).isEqualTo(2);
            house.users.setGroups("ben");
            assertThat(program.isAtEnd()).isTrue();
        } finally {
            house.users.setGroups("ben");
        }
    }

    @Test
    void the_same_rules_hold_as_on_the_port() throws Exception {
        InetSocketAddress port = tunnel(far("engine", house.token(RserveBench.ADA, Scope.USE), Optional.empty()));
        try (Qap program = Qap.connect(port)) {
            program.send(Qap.SHUTDOWN, Qap.string("x"));
            assertThat(program.answer().status()).as("disabled").isEqualTo(0x61);
            assertThat(program.number("40 + 2")).isEqualTo(42);
            program.write(Qap.header(Qap.EVAL, 1L << 40));
            assertThat(program.answer().status()).as("too large").isEqualTo(0x4b);
            assertThat(program.isAtEnd()).isTrue();
        }
    }

    @Test
    void a_program_that_ends_its_half_still_gets_its_answer() throws Exception {
        InetSocketAddress port = tunnel(far("engine", house.token(RserveBench.ADA, Scope.USE), Optional.empty()));
        try (Qap program = Qap.connect(port)) {
            program.send(Qap.EVAL, Qap.string("{ Sys.sleep(0.5); numeric(1e5) }"));
            program.endOutput();
            assertThat(program.answer().body()).hasSizeGreaterThan(800_000);
            assertThat(program.isAtEnd()).isTrue();
        }
    }

    @Test
    void a_gateway_whose_certificate_nobody_vouches_for_is_not_told_the_token() throws Exception {
        RemoteFront known = far("engine", "carrel_secret", Optional.empty());
        RemoteFront unknown = new RemoteFront(
                known.gateway(), known.path(), known.token(), known.proxy(), CaFile.trusting(Optional.empty()));
        assertThatThrownBy(unknown::check).isInstanceOf(SSLException.class);
    }

    @Test
    void a_page_of_another_origin_is_refused_whatever_proof_came_along() throws Exception {
        String token = "Authorization: Bearer " + house.token(RserveBench.ADA, Scope.USE);
        String own = "https://localhost:" + house.gateway.address().getPort();
        assertThat(upgrade(token, "Origin: https://evil.example")).contains(" 403 ");
        assertThat(upgrade(token, "Origin: null")).contains(" 403 ");
        assertThat(upgrade("Origin: " + own)).contains(" 401 ");
        assertThat(upgrade(token, "Origin: " + own)).contains(" 101 ");
    }

    /// @return the first line of the answer
    private static String upgrade(String... fields) throws Exception {
        int port = house.gateway.address().getPort();
        try (Socket socket = CaFile.trusting(Optional.of(house.files.certificate()))
                .getSocketFactory()
                .createSocket("localhost", port)) {
            String head = "GET /rserve/engine HTTP/1.1\r\nHost: localhost:" + port
                    + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                    + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n" + String.join("\r\n", fields) + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(16), StandardCharsets.US_ASCII);
        }
    }

    private RemoteFront far(String app, String token, Optional<WebProxy> proxy) throws Exception {
        return new RemoteFront(
                (ServerAddress.Web) ServerAddress.parse(
                        "https://localhost:" + house.gateway.address().getPort()),
                "/rserve/" + app,
                () -> token,
                proxy,
                CaFile.trusting(Optional.of(house.files.certificate())));
    }

    private InetSocketAddress tunnel(RemoteFront far) throws Exception {
        Tunnel tunnel = new Tunnel(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), far, troubles::add);
        opened.add(tunnel);
        Thread.ofVirtual().start(() -> {
            try {
                tunnel.run();
            } catch (java.io.IOException broken) {
                throw new java.io.UncheckedIOException(broken);
            }
        });
        return tunnel.address();
    }
}
