package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.Stage.ADAS;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.carrel.domain.machine.AddressRange;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.gateway.support.Stage;
import org.carrel.base.http.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the gateway believes of proxies in front of it.
class BehindProxiesTest {
    private Backend backend;
    private Stage stage;

    @BeforeEach
    void open() throws IOException {
        backend = Backend.echo();
        stage = believing(
                List.of(AddressRange.of(InetAddress.getLoopbackAddress().getAddress(), 32)));
    }

    private Stage believing(List<AddressRange> proxies) throws IOException {
        GatewaySettings plain = Stage.settings(Limits.DEFAULT);
        return new Stage(new GatewaySettings(
                        plain.listen(),
                        plain.limits(),
                        plain.drainDeadline(),
                        proxies,
                        plain.tls(),
                        plain.eventLoops(),
                        plain.nativeEpoll(),
                        plain.local()))
                .with(ADAS, "ada", backend);
    }

    @AfterEach
    void close() throws IOException {
        stage.close();
        backend.close();
    }

    private Reply ask(Stage at, String request) throws IOException {
        try (RawClient client = at.client()) {
            return client.exchange(request + "\r\n");
        }
    }

    @Test
    void the_address_is_the_one_the_browser_asked_for() throws IOException {
        String own = ADAS + ".localhost";
        Reply reply = ask(
                stage,
                "POST /x HTTP/1.1\r\nHost: localhost:8080\r\nX-Forwarded-Host: " + own
                        + "\r\nX-Forwarded-Proto: https,http\r\nOrigin: https://" + own
                        + "\r\nCookie: carrel_user=ada\r\nContent-Length: 0\r\n");
        assertThat(reply.status()).isEqualTo(200);
        assertThat(backend.last().head())
                .contains("\r\nHost: " + own + "\r\n", "X-Forwarded-Host: " + own, "X-Forwarded-Proto: https\r\n")
                .doesNotContain("localhost:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"_", "evil.example", "ID.localhost", "a b", "unix:/x"})
    void host_counts_where_nothing_else_is_known(String told) throws IOException {
        String request = "GET /x HTTP/1.1\r\nHost: " + stage.origin(ADAS) + "\r\nX-Forwarded-Host: "
                + told.replace("ID", ADAS.value()) + "\r\nCookie: carrel_user=ada\r\n";
        assertThat(ask(stage, request).status()).isEqualTo(200);
        assertThat(backend.last().header("Host")).contains(stage.origin(ADAS));
    }

    @Test
    void nobody_else_is_believed() throws IOException {
        try (Stage wary = believing(List.of())) {
            Reply reply =
                    ask(wary, "GET /x HTTP/1.1\r\nHost: localhost\r\nX-Forwarded-Host: " + wary.origin(ADAS) + "\r\n");
            assertThat(reply.body()).isEqualTo("portal /x\n");
        }
    }

    @Test
    void what_proxies_say_of_people_reaches_no_workload() throws IOException {
        stage.proxyHeaders = Set.of("X-Lab-User");
        String request = "GET /x HTTP/1.1\r\nHost: " + stage.origin(ADAS) + "\r\nCookie: carrel_user=ada\r\n";
        assertThat(ask(stage, request + "x-lab-user: ben\r\nX-Remote-Groups: admin\r\nX-Lab: 7\r\n")
                        .status())
                .isEqualTo(200);
        assertThat(backend.last().head())
                .contains("X-Lab: 7")
                .doesNotContainIgnoringCase("x-lab-user")
                .doesNotContain("X-Remote-Groups");
    }

    @Test
    void each_request_of_a_proxy_may_be_somebody_elses() throws IOException {
        stage.proxyHeaders = Set.of("X-Lab-User");
        String request = "GET /x HTTP/1.1\r\nHost: " + stage.origin(ADAS) + "\r\nCookie: carrel_user=ada\r\n";
        try (RawClient client = stage.client()) {
            client.exchange(request + "X-Lab-User: ada\r\n\r\n");
            int before = stage.identifications();
            client.exchange(request + "X-Lab-User: ben\r\n\r\n");
            assertThat(stage.identifications()).isGreaterThan(before);
        }
    }

    @Test
    void a_check_without_a_host_reaches_whoever_is_at_this_address() throws IOException {
        stage.withPortal(request -> Answer.text(200, request.head().authority()));
        assertThat(ask(stage, "OPTIONS / HTTP/1.0\r\n").body())
                .isEqualTo("127.0.0.1:" + stage.gateway().address().getPort());
    }
}
