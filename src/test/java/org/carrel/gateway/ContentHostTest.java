package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.util.Set;
import org.carrel.domain.kind.KindId;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.junit.jupiter.api.Test;

/// Tests which host serves ada's session if there is a content host.
class ContentHostTest {
    private static final String HOST = "editors.localhost";
    private static final String PATH = "/s/" + ADA_SESSION + "/";
    /// The kind of the fixture's sessions.
    private static final Set<KindId> EDITORS = Set.of(new KindId("web"));

    @Test
    void an_editor_is_served_only_on_the_content_host() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().withContentHost(EDITORS)) {
            stage.with(ADA_SESSION, "ada", backend).withOwner(ADA_SESSION, "ada", backend);
            assertThat(get(stage, "ada", "localhost", PATH + "x?y").header("Location"))
                    .hasValue("//" + HOST + PATH + "x?y");
            assertThat(backend.requests()).isEmpty();
            assertThat(get(stage, "ada", HOST, PATH).status()).isEqualTo(200);
        }
    }

    @Test
    void another_app_is_not_served_on_the_content_host() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().withContentHost(Set.of())) {
            stage.with(ADA_SESSION, "ada", backend).withOwner(ADA_SESSION, "ada", backend);
            assertThat(get(stage, "ada", HOST, PATH).header("Location")).hasValue("//localhost" + PATH);
            assertThat(backend.requests()).isEmpty();
            assertThat(get(stage, "ada", "localhost", PATH).status()).isEqualTo(200);
        }
    }

    @Test
    void a_participant_gets_an_editor_on_neither_host() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().withContentHost(EDITORS)) {
            stage.with(ADA_SESSION, "ben", backend).withOwner(ADA_SESSION, "ada", backend);
            assertThat(get(stage, "ben", HOST, PATH).status()).isEqualTo(403);
            assertThat(get(stage, "ben", "localhost", PATH).status()).isEqualTo(403);
        }
    }

    @Test
    void the_content_host_serves_nothing_of_the_portal() throws IOException {
        try (GatewayFixture stage = new GatewayFixture().withContentHost(EDITORS)) {
            for (String path : Set.of("/", "/api/v1/me", "/service/site/", "/rserve/r", "/i-0abc_ada/", "/s/x"))
                assertThat(get(stage, "ada", HOST, path).header("Location"))
                        .as(path)
                        .hasValue("//localhost/");
        }
    }

    private static RawClient.Reply get(GatewayFixture stage, String user, String host, String path) throws IOException {
        try (RawClient client = stage.client()) {
            return client.exchange(
                    "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nCookie: carrel_user=" + user + "\r\n\r\n");
        }
    }
}
