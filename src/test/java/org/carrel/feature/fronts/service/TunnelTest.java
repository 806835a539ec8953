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
import org.carrel.base.file.CaFile;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.http.client.WebProxy;
import org.carrel.domain.user.Scope;
import org.carrel.feature.fronts.tunnel.RemoteFront;
import org.carrel.feature.fronts.tunnel.Tunnel;
import org.carrel.feature.fronts.tunnel.TunnelRefusedException;
import org.carrel.session.kind.RawRserveClient;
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

/// Tests the path from a local port through a WebSocket, TLS and the front to a real Rserve.
@Needs(Needs.Thing.RSERVE)
@Timeout(120)
class TunnelTest {
    @TempDir
    static Path state;

    private static AuthenticatedFrontFixture fixture;
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void open() throws Exception {
        fixture = new AuthenticatedFrontFixture(state, RserveFrontFixture.rules());
    }

    @AfterAll
    static void close() throws Exception {
        fixture.close();
    }

    @AfterEach
    void closeTunnels() throws Exception {
        for (AutoCloseable each : opened.reversed()) each.close();
    }

    @Test
    void the_java_client_transfers_17_megabytes_each_way_through_the_tunnel_and_a_proxy() throws Exception {
        ConnectProxy proxy = new ConnectProxy();
        opened.add(proxy);
        RemoteFront remote = remote(
                "rserve", fixture.token(RserveFrontFixture.ADA, Scope.USE), Optional.of(WebProxy.parse(proxy.url())));
        RConnection connection = new RConnection("127.0.0.1", tunnel(remote).getPort());
        double[] numbers = new double[2_200_000];
        for (int i = 0; i < numbers.length; i++) numbers[i] = i;
        connection.assign("x", numbers);
        assertThat(connection.eval("sum(x)").asDouble()).isEqualTo(2_419_998_900_000.0);
        assertThat(connection.eval("rev(rev(x))").asDoubles()).isEqualTo(numbers);
        connection.close();
        Await.until("R is free again", () -> fixture.bench.counts().open() == 0);
        assertThat(proxy.heads()).singleElement().asString().startsWith("CONNECT localhost:");
        assertThat(errors).isEmpty();
    }

    @Test
    void a_rejected_client_gets_an_rserve_error_and_the_tunnel_reports_the_reason() throws Exception {
        refused(
                "engine",
                fixture.token(AuthenticatedFrontFixture.BEN, Scope.USE),
                404,
                0x62,
                "neither you nor any of your groups has access");
        refused("nothing", fixture.token(RserveFrontFixture.ADA, Scope.USE), 404, 0x62, "the service does not exist");
        refused("engine", "carrel_" + "x".repeat(43), 401, 0x41, "unknown, revoked or expired");
        refused("engine", fixture.token(RserveFrontFixture.ADA, Scope.METRICS), 403, 0x41, "scope \"use\"");
    }

    private void refused(String app, String token, int status, int rserveStatus, String reason) throws Exception {
        RemoteFront remote = remote(app, token, Optional.empty());
        assertThatThrownBy(remote::check)
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        TunnelRefusedException.class,
                        it -> assertThat(it.status()).isEqualTo(status));
        try (RawRserveClient program = RawRserveClient.connect(tunnel(remote))) {
            assertThat(program.eval("1").status()).isEqualTo(rserveStatus);
            assertThat(program.isAtEnd()).isTrue();
        }
        assertThat(errors.removeLast()).contains(reason);
    }

    @Test
    void revoking_a_token_closes_its_connections() throws Exception {
        String token = fixture.token(RserveFrontFixture.ADA, Scope.USE);
        RemoteFront remote = remote("engine", token, Optional.empty());
        remote.check();
        try (RawRserveClient program = RawRserveClient.connect(tunnel(remote))) {
            assertThat(program.evalNumber("1 + 1")).isEqualTo(2);
            long before = fixture.bench.counts().closedCount(FrontCloseReason.REVOKED);
            for (var each : fixture.auth.tokens().list(RserveFrontFixture.ADA))
                fixture.auth.tokens().revoke(RserveFrontFixture.ADA, each.id());
            assertThat(program.isAtEnd()).isTrue();
            Await.until(
                    "it is counted", () -> fixture.bench.counts().closedCount(FrontCloseReason.REVOKED) == before + 1);
        }
    }

    @Test
    void removing_a_user_from_the_group_closes_the_users_connections() throws Exception {
        fixture.users.setGroups("ben", "analysts");
        try (RawRserveClient program = RawRserveClient.connect(
                tunnel(remote("engine", fixture.token(AuthenticatedFrontFixture.BEN, Scope.USE), Optional.empty())))) {
            assertThat(program.evalNumber("1 + 1")).isEqualTo(2);
            fixture.users.setGroups("ben");
            assertThat(program.isAtEnd()).isTrue();
        } finally {
            fixture.users.setGroups("ben");
        }
    }

    @Test
    void enforces_the_same_rules_as_the_tcp_port() throws Exception {
        InetSocketAddress port =
                tunnel(remote("engine", fixture.token(RserveFrontFixture.ADA, Scope.USE), Optional.empty()));
        try (RawRserveClient program = RawRserveClient.connect(port)) {
            program.send(RawRserveClient.SHUTDOWN, RawRserveClient.string("x"));
            assertThat(program.readResponse().status()).as("disabled").isEqualTo(0x61);
            assertThat(program.evalNumber("40 + 2")).isEqualTo(42);
            program.write(RawRserveClient.header(RawRserveClient.EVAL, 1L << 40));
            assertThat(program.readResponse().status()).as("too large").isEqualTo(0x4b);
            assertThat(program.isAtEnd()).isTrue();
        }
    }

    @Test
    void a_client_that_half_closes_still_gets_its_response() throws Exception {
        InetSocketAddress port =
                tunnel(remote("engine", fixture.token(RserveFrontFixture.ADA, Scope.USE), Optional.empty()));
        try (RawRserveClient program = RawRserveClient.connect(port)) {
            program.send(RawRserveClient.EVAL, RawRserveClient.string("{ Sys.sleep(0.5); numeric(1e5) }"));
            program.endOutput();
            assertThat(program.readResponse().body()).hasSizeGreaterThan(800_000);
            assertThat(program.isAtEnd()).isTrue();
        }
    }

    @Test
    void does_not_send_the_token_to_a_gateway_with_an_untrusted_certificate() throws Exception {
        RemoteFront known = remote("engine", "carrel_secret", Optional.empty());
        RemoteFront unknown = new RemoteFront(
                known.gateway(), known.path(), known.token(), known.proxy(), CaFile.trusting(Optional.empty()));
        assertThatThrownBy(unknown::check).isInstanceOf(SSLException.class);
    }

    @Test
    void rejects_a_cross_origin_request_even_with_a_valid_credential() throws Exception {
        String token = "Authorization: Bearer " + fixture.token(RserveFrontFixture.ADA, Scope.USE);
        String own = "https://localhost:" + fixture.gateway.address().getPort();
        assertThat(upgrade(token, "Origin: https://evil.example")).contains(" 403 ");
        assertThat(upgrade(token, "Origin: null")).contains(" 403 ");
        assertThat(upgrade("Origin: " + own)).contains(" 401 ");
        assertThat(upgrade(token, "Origin: " + own)).contains(" 101 ");
    }

    /// Requests a WebSocket upgrade and returns the start of the status line.
    private static String upgrade(String... fields) throws Exception {
        int port = fixture.gateway.address().getPort();
        try (Socket socket = CaFile.trusting(Optional.of(fixture.files.certificate()))
                .getSocketFactory()
                .createSocket("localhost", port)) {
            String head = "GET /rserve/engine HTTP/1.1\r\nHost: localhost:" + port
                    + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                    + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n" + String.join("\r\n", fields) + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(16), StandardCharsets.US_ASCII);
        }
    }

    private RemoteFront remote(String app, String token, Optional<WebProxy> proxy) throws Exception {
        return new RemoteFront(
                (ServerAddress.Web) ServerAddress.parse(
                        "https://localhost:" + fixture.gateway.address().getPort()),
                "/rserve/" + app,
                () -> token,
                proxy,
                CaFile.trusting(Optional.of(fixture.files.certificate())));
    }

    private InetSocketAddress tunnel(RemoteFront remote) throws Exception {
        Tunnel tunnel = new Tunnel(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), remote, errors::add);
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
