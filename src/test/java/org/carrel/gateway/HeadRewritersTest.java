package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.util.Optional;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that rewriting state cached with a lease is not reused for a request with another host or credential type.
class HeadRewritersTest {
    private Backend backend;
    private GatewayFixture stage;

    @BeforeEach
    void open() throws IOException {
        backend = Backend.echo();
        stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
    }

    @AfterEach
    void close() throws IOException {
        stage.close();
        backend.close();
    }

    @Test
    void strips_a_bearer_token_even_after_a_cookie_request_on_the_same_connection() throws IOException {
        try (RawClient client = stage.client()) {
            client.exchange(
                    head("/", stage.origin(ADA_SESSION), "Cookie: carrel_user=ada\r\nAuthorization: Basic b3du\r\n"));
            assertThat(backend.last().header("Authorization")).contains("Basic b3du");
            client.exchange(head("/", stage.origin(ADA_SESSION), "Authorization: Bearer ada\r\n"));
            assertThat(backend.last().header("Authorization")).isEmpty();
            client.exchange(
                    head("/", stage.origin(ADA_SESSION), "Cookie: carrel_user=ada\r\nAuthorization: Basic b3du\r\n"));
            assertThat(backend.last().header("Authorization")).contains("Basic b3du");
        }
    }

    @Test
    void forwarding_headers_match_each_request_when_a_session_is_used_through_two_hosts() throws IOException {
        String bare = "127.0.0.1:" + stage.gateway().address().getPort();
        try (RawClient client = stage.client()) {
            for (int round = 0; round < 2; round++) {
                client.exchange(head("/x", stage.origin(ADA_SESSION), "Cookie: carrel_user=ada\r\n"));
                assertThat(backend.last().header("X-Forwarded-Host")).contains(stage.origin(ADA_SESSION));
                assertThat(backend.last().header("X-Forwarded-Prefix")).isEqualTo(Optional.empty());
                client.exchange(head("/s/" + ADA_SESSION + "/x", bare, "Cookie: carrel_user=ada\r\n"));
                assertThat(backend.last().header("X-Forwarded-Host")).contains(bare);
                assertThat(backend.last().header("X-Forwarded-Prefix")).contains("/s/" + ADA_SESSION);
                assertThat(backend.last().line()).startsWith("GET /x ");
            }
        }
    }

    @Test
    void a_large_answer_arrives_whole_and_in_order() throws IOException {
        StringBuilder large = new StringBuilder();
        for (int i = 0; large.length() < 3 << 20; i++) large.append(i).append(' ');
        try (Backend generous = Backend.answering(seen -> "HTTP/1.1 200 OK\r\nContent-Length: " + large.length()
                + "\r\nContent-Type: text/plain\r\n\r\n" + large)) {
            stage.with(GatewayFixture.BEN_SESSION, "ben", generous);
            try (RawClient client = stage.client()) {
                for (int round = 0; round < 3; round++)
                    assertThat(client.exchange(head(
                                            "/",
                                            stage.origin(GatewayFixture.BEN_SESSION),
                                            "Cookie: carrel_user=ben\r\n"))
                                    .body())
                            .isEqualTo(large.toString());
            }
        }
    }

    private static String head(String path, String host, String fields) {
        return "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + fields + "\r\n";
    }
}
