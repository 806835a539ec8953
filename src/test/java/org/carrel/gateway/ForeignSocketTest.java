package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the process listening on a session's socket must belong to the session's user. That user can put any file
/// at the socket's path.
class ForeignSocketTest {
    private static final int ADAS_UID = 79_999;

    @TempDir
    Path temporary;

    @Needs(Needs.Thing.ROOT)
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_link_to_another_users_socket_is_not_followed(boolean epoll) throws Exception {
        Path adas = Files.createDirectory(temporary.resolve("adas"));
        Files.setAttribute(adas, "unix:uid", ADAS_UID);
        try (Backend bens = Backend.echo()) {
            bens.alsoOn(temporary.resolve("bens.sock"));
            Path link = Files.createSymbolicLink(adas.resolve("s"), temporary.resolve("bens.sock"));
            assertRefused(epoll, bens, new Endpoint.Unix(link.toString()));
        }
    }

    @Needs(Needs.Thing.ROOT)
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejects_another_users_listener_at_the_socket_path(boolean epoll) throws Exception {
        Path adas = Files.createDirectory(temporary.resolve("adas"));
        try (Backend stranger = Backend.echo()) {
            Endpoint endpoint = stranger.alsoOn(adas.resolve("s"));
            Files.setAttribute(adas.resolve("s"), "unix:uid", ADAS_UID);
            Files.setAttribute(adas, "unix:uid", ADAS_UID);
            assertRefused(epoll, stranger, endpoint);
        }
    }

    private static void assertRefused(boolean epoll, Backend stranger, Endpoint endpoint) throws Exception {
        try (GatewayFixture stage = new GatewayFixture(
                                GatewayFixture.settings(GatewayLimits.DEFAULT).with(epoll))
                        .with(ADA_SESSION, "ada", endpoint, ProxyRules.PLAIN, List.of());
                RawClient client = stage.client()) {
            for (int i = 0; i < 3; i++)
                assertThat(client.exchange(stage.get("/")).status()).isEqualTo(502);
            assertThat(stage.failedRequests())
                    .extracting(GatewayFixture.FailedRequest::reason)
                    .containsOnly(
                            new ProxyFailure.NotResponding(false, "the session's socket is owned by another user"));
            assertThat(stranger.requests()).isEmpty();
        }
    }

    @Test
    void a_session_whose_socket_directory_is_missing_is_unreachable() throws Exception {
        try (GatewayFixture stage = new GatewayFixture()
                        .with(
                                ADA_SESSION,
                                "ada",
                                new Endpoint.Unix(temporary + "/gone/s"),
                                ProxyRules.PLAIN,
                                List.of());
                RawClient client = stage.client()) {
            assertThat(client.exchange(stage.get("/")).status()).isEqualTo(502);
            assertThat(stage.openLeases()).isZero();
        }
    }

    @Test
    void accepts_a_listener_of_the_sessions_own_user(@TempDir Path own) throws Exception {
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwx--x---"));
        for (boolean epoll : new boolean[] {true, false})
            try (Backend backend = Backend.echo();
                    GatewayFixture stage = new GatewayFixture(GatewayFixture.settings(GatewayLimits.DEFAULT)
                                    .with(epoll))
                            .with(
                                    ADA_SESSION,
                                    "ada",
                                    backend.alsoOn(own.resolve("s" + epoll)),
                                    ProxyRules.PLAIN,
                                    List.of());
                    RawClient client = stage.client()) {
                assertThat(client.exchange(stage.get("/")).status()).isEqualTo(200);
            }
    }
}
