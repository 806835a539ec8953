package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.GatewayFixture.BEN_SESSION;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.EchoSocket;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that revoking a credential immediately closes the connections that used it. With the default limits, the
/// periodic access check runs only after 60 seconds, which is longer than these tests wait.
class RevocationTest {
    private final GatewayFixture stage;

    RevocationTest() throws IOException {
        stage = new GatewayFixture();
    }

    @AfterEach
    void close() {
        stage.close();
    }

    private static String request(GatewayFixture stage, SessionId id, String user, String what, String more) {
        return what + " HTTP/1.1\r\nHost: " + stage.origin(id) + "\r\nCookie: carrel_user=" + user
                + "\r\nOrigin: http://" + stage.origin(id) + "\r\n" + more + "\r\n";
    }

    private RawClient webSocket(SessionId id, String user) throws IOException {
        RawClient client = stage.client();
        client.send(request(
                stage,
                id,
                user,
                "GET /websocket/",
                "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                        + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"));
        assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 101 ");
        return client;
    }

    private static void assertPolicyClose(RawClient client) throws IOException {
        EchoSocket.Frame close = EchoSocket.read(client.in());
        assertThat(close.opcode()).isEqualTo(8);
        assertThat(close.payload()[0] << 8 | close.payload()[1] & 0xff).isEqualTo(1008);
        assertThat(client.readToEnd()).isEmpty();
    }

    private static void assertEchoes(RawClient client) throws IOException {
        client.send(EchoSocket.frame(0x81, "still here".getBytes(ISO_8859_1), true));
        assertThat(new String(EchoSocket.read(client.in()).payload(), ISO_8859_1))
                .isEqualTo("still here");
    }

    @Test
    void a_sign_out_closes_the_users_websockets_and_nobody_elses() throws Exception {
        try (Backend backend = new Backend(new EchoSocket())) {
            stage.with(ADA_SESSION, "ada", backend).with(BEN_SESSION, "ben", backend);
            try (RawClient adas = webSocket(ADA_SESSION, "ada");
                    RawClient bens = webSocket(BEN_SESSION, "ben")) {
                stage.signOut("ada");
                assertPolicyClose(adas);
                assertEchoes(bens);
            }
        }
    }

    @Test
    void a_sign_out_rejects_the_next_request_on_a_persistent_connection() throws Exception {
        Backend.Script page = (request, in, out) -> {
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\na page".getBytes(ISO_8859_1));
            out.flush();
            return true;
        };
        try (Backend backend = new Backend(page)) {
            stage.with(ADA_SESSION, "ada", backend);
            try (RawClient client = stage.client()) {
                client.send(request(stage, ADA_SESSION, "ada", "GET /page", ""));
                assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 200 ");
                assertThat(client.read(6)).isEqualTo("a page");
                stage.signOut("ada");
                client.send(request(stage, ADA_SESSION, "ada", "GET /page", ""));
                assertThat(Backend.head(client.in())).doesNotStartWith("HTTP/1.1 200 ");
            }
        }
    }

    @Test
    void ending_a_session_closes_its_websockets() throws Exception {
        try (Backend backend = new Backend(new EchoSocket())) {
            stage.with(ADA_SESSION, "ada", backend).with(BEN_SESSION, "ben", backend);
            try (RawClient adas = webSocket(ADA_SESSION, "ada");
                    RawClient bens = webSocket(BEN_SESSION, "ben")) {
                stage.endAndShow(ADA_SESSION);
                assertPolicyClose(adas);
                assertEchoes(bens);
            }
        }
    }

    @Test
    void a_lease_that_another_node_revokes_closes_its_websockets_without_a_new_view() throws Exception {
        try (Backend backend = new Backend(new EchoSocket())) {
            stage.with(ADA_SESSION, "ada", backend).with(BEN_SESSION, "ben", backend);
            try (RawClient adas = webSocket(ADA_SESSION, "ada");
                    RawClient bens = webSocket(BEN_SESSION, "ben")) {
                stage.end(ADA_SESSION);
                assertPolicyClose(adas);
                assertEchoes(bens);
            }
        }
    }

    @Test
    void a_sign_out_closes_a_raw_upgraded_connection() throws Exception {
        Backend.Script tcp = (request, in, out) -> {
            out.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n"
                    .getBytes(ISO_8859_1));
            out.flush();
            in.readAllBytes();
            return false;
        };
        try (Backend backend = new Backend(tcp)) {
            stage.with(ADA_SESSION, "ada", backend);
            try (RawClient client = stage.client()) {
                client.send(request(stage, ADA_SESSION, "ada", "GET /t", "Connection: upgrade\r\nUpgrade: tcp\r\n"));
                assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 101 ");
                stage.signOut("ada");
                assertThat(client.readToEnd()).isEmpty();
            }
            Await.until(() -> stage.longConnections() == 0 && backend.openConnections() == 0);
        }
    }

    @Test
    void a_sign_out_aborts_both_partial_and_pending_responses() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        Backend.Script slow = (request, in, out) -> {
            if (request.line().startsWith("GET /under-way"))
                out.write("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf".getBytes(ISO_8859_1));
            out.flush();
            awaitQuietly(never);
            return false;
        };
        try (Backend backend = new Backend(slow)) {
            stage.with(ADA_SESSION, "ada", backend);
            try (RawClient underWay = stage.client();
                    RawClient waited = stage.client()) {
                underWay.send(request(stage, ADA_SESSION, "ada", "GET /under-way", ""));
                assertThat(Backend.head(underWay.in())).startsWith("HTTP/1.1 200 ");
                assertThat(underWay.read(4)).isEqualTo("half");
                waited.send(request(stage, ADA_SESSION, "ada", "GET /waited-for", ""));
                Await.until(() -> backend.openConnections() == 2);
                stage.signOut("ada");
                assertThat(underWay.readToEnd()).isEmpty();
                assertThat(Backend.head(waited.in())).startsWith("HTTP/1.1 401 ");
            }
        } finally {
            never.countDown();
        }
    }

    @Test
    void an_upload_fails_if_its_user_signs_out_before_its_end() throws Exception {
        CountDownLatch started = new CountDownLatch(1);
        stage.withPortal(request -> {
            started.countDown();
            return Answer.of(200, "text/plain", request.body().readAllBytes());
        });
        try (RawClient client = stage.client()) {
            client.send("POST /file HTTP/1.1\r\nHost: " + stage.portal()
                    + "\r\nCookie: carrel_user=ada\r\nContent-Length: 4\r\n\r\n");
            assertThat(started.await(10, TimeUnit.SECONDS)).isTrue();
            stage.signOut("ada");
            client.send("late");
            assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 403 ");
        }
    }

    @Test
    void a_download_ends_when_its_handler_would_no_longer_allow_it() throws Exception {
        AtomicBoolean isAllowed = new AtomicBoolean(true);
        stage.withPortal(request -> {
            request.recheckWith(isAllowed::get);
            return new Answer.Download("endless", OptionalLong.empty(), out -> {
                while (true) out.write(new byte[1024]);
            });
        });
        try (RawClient client = stage.client()) {
            client.send("GET /file HTTP/1.1\r\nHost: " + stage.portal() + "\r\n\r\n");
            assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 200 ");
            isAllowed.set(false);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
            while (client.in().readNBytes(1 << 20).length > 0)
                assertThat(deadline - System.nanoTime()).isPositive();
        }
    }

    @Test
    void a_recent_request_to_a_session_ends_with_its_lease() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        try (Backend backend = new Backend((_, _, _) -> {
                    awaitQuietly(never);
                    return false;
                });
                RawClient client = stage.with(ADA_SESSION, "ada", backend).client()) {
            client.send(request(stage, ADA_SESSION, "ada", "GET /export", ""));
            Await.until(() -> backend.openConnections() == 1);
            stage.end(ADA_SESSION);
            assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 404 ");
        } finally {
            never.countDown();
        }
    }

    @Test
    void a_sign_out_ends_the_users_event_streams() throws Exception {
        EndlessFeed feed = new EndlessFeed();
        stage.withPortal(request -> new Answer.Events(feed));
        try (RawClient client = stage.client()) {
            client.send("GET /events HTTP/1.1\r\nHost: " + stage.portal() + "\r\nCookie: carrel_user=ada\r\n\r\n");
            assertThat(Backend.head(client.in())).contains("text/event-stream");
            stage.signOut("ada");
            String last = "15\r\nevent: out\ndata: {}\n\n\r\n0\r\n\r\n";
            assertThat(client.read(last.length()))
                    .as("why, and the end of the chunks")
                    .isEqualTo(last);
            assertThat(feed.closed.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void a_sign_out_closes_the_users_cached_lease_and_pooled_connection() throws Exception {
        try (Backend backend = Backend.answering(request -> "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")) {
            stage.with(ADA_SESSION, "ada", backend).with(BEN_SESSION, "ben", backend);
            try (RawClient adas = stage.client();
                    RawClient bens = stage.client()) {
                assertThat(adas.exchange(request(stage, ADA_SESSION, "ada", "GET /", ""))
                                .body())
                        .isEqualTo("ok");
                assertThat(bens.exchange(request(stage, BEN_SESSION, "ben", "GET /", ""))
                                .body())
                        .isEqualTo("ok");
                assertThat(stage.openLeases()).isEqualTo(2);
                stage.signOut("ada");
                Await.until(() -> stage.openLeases() == 1 && backend.openConnections() == 1);
                assertThat(adas.exchange(request(stage, ADA_SESSION, "ada", "GET /", ""))
                                .head())
                        .as("on the connection that was believed a moment ago")
                        .startsWith("HTTP/1.1 401 ");
            }
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class EndlessFeed implements Feed<Answer.Event> {
        final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public Optional<Answer.Event> next(Duration timeout) throws InterruptedException {
            closed.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return Optional.empty();
        }

        @Override
        public boolean ended() {
            return closed.getCount() == 0;
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }
}
