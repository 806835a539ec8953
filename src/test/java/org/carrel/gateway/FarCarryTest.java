package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.Stage.ADAS;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.Stage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The same, with the sessions on another node: whoever carries can't tell which.
class FarCarryTest extends CarryTest {
    @BeforeAll
    static void elsewhere() {
        Stage.sessionsAre(Stage.Way.DOOR);
    }

    @AfterAll
    static void here() {
        Stage.sessionsAre(Stage.Way.NEAR);
    }

    /// As a node does that has just been started on a busy machine, or stands still for some seconds.
    @Test
    @Tag("slow")
    void a_node_that_is_late_to_open_a_connection_is_asked_again_and_gets_the_request_once() throws IOException {
        AtomicBoolean first = new AtomicBoolean(true);
        CountDownLatch askedAgain = new CountDownLatch(1);
        try (Backend backend = Backend.echo();
                Stage stage = new Stage().with(ADAS, "ada", backend).doorGatedBy(gate -> accessRequest -> {
                    if (first.getAndSet(false)) askedAgain.await();
                    askedAgain.countDown();
                    return gate.admit(accessRequest);
                });
                RawClient client = stage.client().patient()) {
            assertThat(client.exchange(post(stage, "Content-Length: 2\r\n", "ab"))
                            .body())
                    .startsWith("POST /p ");
            assertThat(backend.seen()).hasSize(1);
        }
    }
}
