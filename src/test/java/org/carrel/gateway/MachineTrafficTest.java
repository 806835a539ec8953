package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.service.PoolMachineAdmission;
import org.carrel.feature.pools.service.Pools.Wanted.Given;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.EchoSocket;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.carrel.support.FakePools;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests access to a user's pool machine through the legacy pool service's path, `/<machine>_<user>/…`.
class MachineTrafficTest {
    private static final UserId ADA = new UserId("ada");
    private static final ProxyRules RULES = new ProxyRules(
            ProxyRules.Prefix.STRIP,
            ProxyRules.Host.PUBLIC,
            Optional.empty(),
            java.util.Set.of(),
            Optional.empty(),
            Optional.of("X-RStudio-Root-Path"),
            Optional.empty());

    private Backend backend;
    private FakePools pools;
    private GatewayFixture stage;
    private PoolMachineAdmission gate;
    private String machine;

    @BeforeEach
    void open() throws Exception {
        EchoSocket echo = new EchoSocket();
        backend = new Backend((request, in, out) -> {
            if (request.header("Upgrade").isPresent()) return echo.answer(request, in, out);
            out.write(("HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: /auth-sign-in\r\n"
                            + "Set-Cookie: user-id=x; Path=/; HttpOnly\r\n\r\n")
                    .getBytes(ISO_8859_1));
            return true;
        });
        int port = ((Endpoint.Tcp) backend.endpoint()).port();
        pools = new FakePools("rstudio", 1, 2, Optional.of(URI.create("http://127.0.0.1:" + port)));
        stage = new GatewayFixture().gatedBy(sessions -> gate = PoolMachineAdmission.open(sessions, pools, RULES));
        machine = ((Given) pools.requestMachine("rstudio", ADA))
                .place()
                .machine()
                .map(MachineDetails::id)
                .orElseThrow();
    }

    @AfterEach
    void close() throws IOException {
        gate.close();
        stage.close();
        backend.close();
    }

    private String bare() {
        return "127.0.0.1:" + stage.gateway().address().getPort();
    }

    private Reply ask(String host, String path, String user) throws IOException {
        try (RawClient client = stage.client()) {
            String cookie = user.isEmpty() ? "" : "Cookie: carrel_user=" + user + "\r\n";
            return client.exchange("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + cookie + "\r\n");
        }
    }

    @Test
    void the_machine_sees_no_prefix_and_the_browser_always_does() throws IOException {
        String prefix = "/" + machine + "_ada";
        Reply reply = ask(bare(), prefix + "/files?a=1", "ada");
        assertThat(backend.last().line()).isEqualTo("GET /files?a=1 HTTP/1.1");
        assertThat(backend.last().header("X-RStudio-Root-Path")).contains(prefix);
        assertThat(backend.last().head()).doesNotContain("carrel_user");
        assertThat(reply.header("Location")).contains(prefix + "/auth-sign-in");
        assertThat(reply.header("Set-Cookie"))
                .hasValueSatisfying(it -> assertThat(it).contains("Path=" + prefix));
    }

    @Test
    void only_the_assigned_user_has_access() throws IOException {
        String path = "/" + machine + "_ada/";
        assertThat(ask(bare(), path, "ben").status()).isEqualTo(404);
        assertThat(ask(bare(), "/" + machine + "_ben/", "ben").status()).isEqualTo(404);
        assertThat(ask(bare(), "/" + machine + "_ben/", "ada").status()).isEqualTo(404);
        assertThat(ask(bare(), path, "").status()).isEqualTo(401);
        assertThat(backend.requests()).isEmpty();
    }

    @Test
    void where_sessions_have_origins_of_their_own_the_machine_has_one_too() throws IOException {
        Reply moved = ask(stage.portal(), "/" + machine + "_ada/files", "ada");
        String origin = stage.origin(MachinePath.of(machine, ADA).session());
        assertThat(moved.header("Location")).contains("//" + origin + "/files");
        assertThat(ask(origin, "/files", "ada").header("Location")).contains("/auth-sign-in");
        assertThat(ask(origin, "/files", "ben").status()).isEqualTo(404);
    }

    @Test
    void a_websocket_passes_and_what_its_user_sends_counts_as_use() throws Exception {
        try (RawClient client = stage.client()) {
            client.send(
                    "GET /" + machine + "_ada/websocket/ HTTP/1.1\r\nHost: " + bare() + "\r\nOrigin: http://" + bare()
                            + "\r\nCookie: carrel_user=ada\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                            + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
            assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 101 ");
            assertThat(pools.used).isEmpty();
            client.send(EchoSocket.frame(0x81, "hello".getBytes(ISO_8859_1), true));
            assertThat(new String(EchoSocket.read(client.in()).payload(), ISO_8859_1))
                    .isEqualTo("hello");
            assertThat(pools.used).containsExactly(ADA);
        }
    }

    @Test
    void a_user_loses_access_after_releasing_the_machine() throws Exception {
        String path = "/" + machine + "_ada/";
        assertThat(ask(bare(), path, "ada").status()).isEqualTo(302);
        pools.releaseMachine("rstudio", ADA);
        Await.until("refused", () -> ask(bare(), path, "ada").status() == 404);
    }

    @Test
    void after_startup_requests_wait_for_a_machine_that_has_not_reported_yet() throws IOException {
        pools.incompleteListings.set(3);
        assertThat(ask(bare(), "/" + machine + "_ada/", "ada").status()).isEqualTo(302);
        pools.incompleteListings.set(3);
        assertThat(ask(bare(), "/" + machine + "_ben/", "ben").status()).isEqualTo(404);
        assertThat(pools.incompleteListings).hasValue(0);
    }

    @Test
    void denies_access_if_the_machines_owner_cannot_be_determined() throws IOException {
        pools.unreachable = true;
        assertThat(ask(bare(), "/" + machine + "_ada/", "ada").status()).isEqualTo(502);
        assertThat(stage.failedRequests().getLast().reason()).isInstanceOf(Verdict.Unreachable.class);
        assertThat(backend.requests()).isEmpty();
    }
}
