package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.GatewayFixture.BEN_SESSION;

import java.io.IOException;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GatewayTest {
    private Backend backend;
    private GatewayFixture stage;

    @BeforeEach
    void open() throws IOException {
        backend = Backend.echo();
        stage = new GatewayFixture().with(ADA_SESSION, "ada", backend).with(BEN_SESSION, "ben", backend);
    }

    @AfterEach
    void close() throws IOException {
        stage.close();
        backend.close();
    }

    @Test
    void a_request_to_a_session_reaches_its_workload_and_the_answer_comes_back() throws IOException {
        try (RawClient client = stage.client()) {
            Reply reply = client.exchange(stage.get("/plot?n=1"));
            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.body()).startsWith("GET /plot?n=1 HTTP/1.1\r\n");
        }
    }

    @Test
    void many_requests_go_over_one_client_connection_and_one_to_the_workload() throws IOException {
        try (RawClient client = stage.client()) {
            for (int i = 0; i < 20; i++)
                assertThat(client.exchange(stage.get("/" + i)).body()).startsWith("GET /" + i + " ");
        }
        assertThat(backend.connections()).isEqualTo(1);
        assertThat(stage.admissions()).isEqualTo(1);
        assertThat(stage.identifications()).isEqualTo(1);
    }

    @Test
    void requests_that_are_not_for_a_session_go_to_the_portal() throws IOException {
        try (RawClient client = stage.client()) {
            Reply reply = client.exchange("GET /cluster HTTP/1.1\r\nHost: " + stage.portal() + "\r\n\r\n");
            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.body()).isEqualTo("portal /cluster\n");
            assertThat(reply.header("X-Content-Type-Options")).contains("nosniff");
        }
        assertThat(backend.requests()).isEmpty();
    }

    @Test
    void another_users_session_returns_404_and_its_app_receives_nothing() throws IOException {
        try (RawClient client = stage.client()) {
            Reply reply = client.exchange(
                    "GET / HTTP/1.1\r\nHost: " + stage.origin(BEN_SESSION) + "\r\nCookie: carrel_user=ada\r\n\r\n");
            assertThat(reply.status()).isEqualTo(404);
        }
        assertThat(backend.connections()).isZero();
    }
}
