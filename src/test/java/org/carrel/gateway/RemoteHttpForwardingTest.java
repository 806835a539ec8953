package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the tests of [HttpForwardingTest] with the sessions on another node, which must make no difference.
@Tag("slow")
class RemoteHttpForwardingTest extends HttpForwardingTest {
    @BeforeAll
    static void useRemoteSessions() {
        GatewayFixture.setSessionLocation(GatewayFixture.SessionLocation.PEER_PORT);
    }

    @AfterAll
    static void useLocalSessions() {
        GatewayFixture.setSessionLocation(GatewayFixture.SessionLocation.LOCAL);
    }

    /// This happens when a node has just started on a busy machine, or pauses for a few seconds.
    @Test
    void retries_a_node_that_is_slow_to_connect_and_delivers_the_request_once() throws IOException {
        AtomicBoolean first = new AtomicBoolean(true);
        CountDownLatch askedAgain = new CountDownLatch(1);
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture()
                        .with(ADA_SESSION, "ada", backend)
                        .peerGatedBy(gate -> accessRequest -> {
                            if (first.getAndSet(false)) askedAgain.await();
                            askedAgain.countDown();
                            return gate.admit(accessRequest);
                        });
                RawClient client = stage.client().withLongTimeout()) {
            assertThat(client.exchange(post(stage, "Content-Length: 2\r\n", "ab"))
                            .body())
                    .startsWith("POST /p ");
            assertThat(backend.requests()).hasSize(1);
        }
    }
}
