package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.domain.machine.AddressRange;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which headers from reverse proxies the gateway trusts.
class BehindProxiesTest {
    private Backend backend;
    private GatewayFixture stage;

    @BeforeEach
    void open() throws IOException {
        backend = Backend.echo();
        stage = trusting(
                List.of(AddressRange.of(InetAddress.getLoopbackAddress().getAddress(), 32)));
    }

    private GatewayFixture trusting(List<AddressRange> proxies) throws IOException {
        GatewaySettings plain = GatewayFixture.settings(GatewayLimits.DEFAULT);
        return new GatewayFixture(new GatewaySettings(
                        plain.listen(),
                        plain.limits(),
                        plain.drainDeadline(),
                        proxies,
                        plain.tls(),
                        plain.eventLoops(),
                        plain.nativeEpoll(),
                        plain.local()))
                .with(ADA_SESSION, "ada", backend);
    }

    @AfterEach
    void close() throws IOException {
        stage.close();
        backend.close();
    }

    private Reply ask(GatewayFixture at, String request) throws IOException {
        try (RawClient client = at.client()) {
            return client.exchange(request + "\r\n");
        }
    }

    @Test
    void uses_the_forwarded_host_and_scheme_from_a_trusted_proxy() throws IOException {
        String own = ADA_SESSION + ".localhost";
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
    void falls_back_to_the_host_header_if_the_forwarded_host_is_unknown(String forwardedHost) throws IOException {
        String request = "GET /x HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION) + "\r\nX-Forwarded-Host: "
                + forwardedHost.replace("ID", ADA_SESSION.value()) + "\r\nCookie: carrel_user=ada\r\n";
        assertThat(ask(stage, request).status()).isEqualTo(200);
        assertThat(backend.last().header("Host")).contains(stage.origin(ADA_SESSION));
    }

    @Test
    void ignores_forwarded_headers_from_untrusted_addresses() throws IOException {
        try (GatewayFixture wary = trusting(List.of())) {
            Reply reply = ask(
                    wary,
                    "GET /x HTTP/1.1\r\nHost: localhost\r\nX-Forwarded-Host: " + wary.origin(ADA_SESSION) + "\r\n");
            assertThat(reply.body()).isEqualTo("portal /x\n");
        }
    }

    @Test
    void identity_headers_from_proxies_do_not_reach_the_app() throws IOException {
        stage.proxyHeaders = Set.of("X-Lab-User");
        String request = "GET /x HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION) + "\r\nCookie: carrel_user=ada\r\n";
        assertThat(ask(stage, request + "x-lab-user: ben\r\nX-Remote-Groups: admin\r\nX-Lab: 7\r\n")
                        .status())
                .isEqualTo(200);
        assertThat(backend.last().head())
                .contains("X-Lab: 7")
                .doesNotContainIgnoringCase("x-lab-user")
                .doesNotContain("X-Remote-Groups");
    }

    @Test
    void authenticates_again_when_the_proxy_user_changes_on_a_connection() throws IOException {
        stage.proxyHeaders = Set.of("X-Lab-User");
        String request = "GET /x HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION) + "\r\nCookie: carrel_user=ada\r\n";
        try (RawClient client = stage.client()) {
            client.exchange(request + "X-Lab-User: ada\r\n\r\n");
            int before = stage.identifications();
            client.exchange(request + "X-Lab-User: ben\r\n\r\n");
            assertThat(stage.identifications()).isGreaterThan(before);
        }
    }

    @Test
    void a_health_check_without_a_host_header_uses_the_local_address() throws IOException {
        stage.withPortal(request -> Answer.text(200, request.head().authority()));
        assertThat(ask(stage, "OPTIONS / HTTP/1.0\r\n").body())
                .isEqualTo("127.0.0.1:" + stage.gateway().address().getPort());
    }
}
