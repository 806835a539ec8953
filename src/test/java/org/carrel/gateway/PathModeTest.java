package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.junit.jupiter.api.Test;

/// Tests who can use ada's session on the portal's web origin. A client that connects by IP address gets
/// path mode.
class PathModeTest {
    private static final ProxyRules MARKED = new ProxyRules(
            ProxyRules.Prefix.STRIP, ProxyRules.Host.PUBLIC, Optional.of(new ProxyRules.InputMarker("input", 'i')));

    @Test
    void a_participant_gets_an_editor_only_on_its_own_origin() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture()) {
            stage.with(ADA_SESSION, "ben", backend).withOwner(ADA_SESSION, "ada", backend);
            assertThat(statusInPathMode(stage, "ben")).isEqualTo(403);
            assertThat(statusInPathMode(stage, "cleo")).isEqualTo(404);
            assertThat(backend.requests()).isEmpty();
            assertThat(status(stage, "ben", stage.origin(ADA_SESSION), "/")).isEqualTo(200);
        }
    }

    @Test
    void the_owner_gets_an_editor_in_path_mode() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture()) {
            stage.with(ADA_SESSION, "ada", backend).withOwner(ADA_SESSION, "ada", backend);
            assertThat(statusInPathMode(stage, "ada")).isEqualTo(200);
        }
    }

    @Test
    void a_participant_gets_an_app_with_marked_messages_in_path_mode() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture()) {
            stage.with(ADA_SESSION, "ben", backend.endpoint(), MARKED, List.of())
                    .withOwner(ADA_SESSION, "ada", backend);
            assertThat(statusInPathMode(stage, "ben")).isEqualTo(200);
        }
    }

    private static int statusInPathMode(GatewayFixture stage, String user) throws IOException {
        return status(stage, user, "127.0.0.1", "/s/" + ADA_SESSION + "/");
    }

    private static int status(GatewayFixture stage, String user, String host, String path) throws IOException {
        try (RawClient client = stage.client()) {
            String request =
                    "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nCookie: carrel_user=" + user + "\r\n\r\n";
            return client.exchange(request).status();
        }
    }
}
