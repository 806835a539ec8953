package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests requests that Carrel's own handlers serve.
class PagesTest {
    private static String head(GatewayFixture stage, String request, String lines) {
        return request + " HTTP/1.1\r\nHost: " + stage.portal() + "\r\n" + lines + "\r\n";
    }

    private static GatewayLimits limits(int pagesAtOnce, int connections, Duration headTimeout, Duration bodyTimeout) {
        GatewayLimits.Counts c = GatewayLimits.Counts.DEFAULT;
        GatewayLimits.Timeouts s = GatewayLimits.Timeouts.DEFAULT;
        return new GatewayLimits(
                GatewayLimits.Sizes.DEFAULT,
                new GatewayLimits.Counts(
                        connections,
                        connections,
                        5,
                        pagesAtOnce,
                        c.eventStreams(),
                        c.upstreamPerSession(),
                        c.idleUpstreamPerSession()),
                new GatewayLimits.Timeouts(
                        headTimeout,
                        bodyTimeout,
                        s.keepAlive(),
                        s.connect(),
                        s.response(),
                        s.upstreamIdle(),
                        s.stall(),
                        s.ping(),
                        s.recheck()));
    }

    private static GatewayLimits withLongTimeouts(int pagesAtOnce, int connections) {
        return limits(pagesAtOnce, connections, Duration.ofSeconds(10), Duration.ofSeconds(10));
    }

    @Test
    void a_mistyped_address_of_a_session_gets_a_page_in_browsers_only() throws IOException {
        try (GatewayFixture stage = new GatewayFixture().withPortal(_ -> Answer.text(404, "a page"));
                RawClient client = stage.client()) {
            client.send(head(stage, "GET /s/abc/", "Accept: text/html\r\n"));
            assertThat(client.reply().body()).isEqualTo("a page");
            client.send(head(stage, "GET /s/abc/", ""));
            assertThat(client.reply().body()).isEqualTo("404: session not found\n");
        }
    }

    @Test
    void a_page_reads_its_body_in_either_framing() throws IOException {
        try (GatewayFixture stage = new GatewayFixture().withPortal(request -> {
                    String body = new String(request.body().readAllBytes(), ISO_8859_1);
                    return Answer.text(
                            200,
                            body + request.parameters() + request.principal().isPresent());
                });
                RawClient client = stage.client()) {
            client.send(head(stage, "POST /x?a=%20b&a=c&d", "Content-Length: 5\r\n") + "hello");
            assertThat(client.reply().body()).isEqualTo("hello{a= b, d=}false");
            client.send(head(stage, "POST /x", "Cookie: carrel_user=ada\r\nTransfer-Encoding: chunked\r\n"));
            for (String part : new String[] {"3\r", "\nabc\r\n", "2\r\nde", "\r\n0\r\n", "\r\n"}) client.send(part);
            assertThat(client.reply().body()).isEqualTo("abcde{}true");
        }
    }

    @Test
    void a_body_over_the_limit_is_refused_before_or_while_it_is_read() throws IOException {
        try (GatewayFixture stage = new GatewayFixture().withPortal(request -> {
            request.body().readAllBytes();
            return Answer.text(200, "read");
        })) {
            try (RawClient client = stage.client()) {
                assertThat(client.exchange(head(stage, "POST /x", "Content-Length: 1048577\r\n"))
                                .status())
                        .isEqualTo(413);
            }
            try (RawClient client = stage.client()) {
                client.send(head(stage, "POST /x", "Transfer-Encoding: chunked\r\n"));
                for (int i = 0; i < 17; i++) client.send("10000\r\n" + "x".repeat(65536) + "\r\n");
                assertThat(client.reply().status()).isEqualTo(413);
            }
        }
    }

    @Test
    @Tag("slow")
    void a_client_that_keeps_uploading_after_a_rejection_gets_the_normal_body_timeout() throws Exception {
        try (GatewayFixture stage = new GatewayFixture()
                        .withPortal(
                                request -> Answer.text(200, "" + request.body().read()));
                RawClient client = stage.client()) {
            String piece = "x".repeat(1 << 20);
            client.send(head(stage, "POST /x", "Content-Length: " + (64 << 20) + "\r\n"));
            assertThat(client.reply().status()).isEqualTo(413);
            client.send(piece);
            TimeUnit.SECONDS.sleep(4); // This sleep is the client pause under test.
            for (int i = 1; i < 64; i++) client.send(piece);
        }
    }

    @Test
    void a_handler_can_raise_the_body_limit_and_larger_bodies_are_rejected_in_advance() throws IOException {
        try (GatewayFixture stage = new GatewayFixture()
                        .withPortal(request ->
                                Answer.text(200, "" + request.body(2 << 20).readAllBytes().length));
                RawClient client = stage.client()) {
            client.send(head(stage, "POST /x", "Content-Length: 2097152\r\n"));
            assertThat(client.send("x".repeat(2 << 20)).reply().body()).isEqualTo("2097152");
            client.send(head(stage, "POST /x", "Expect: 100-continue\r\nContent-Length: 2097153\r\n"));
            assertThat(client.reply().status()).isEqualTo(413);
        }
    }

    @Test
    void sends_100_continue_when_the_handler_reads_the_body() throws IOException {
        try (GatewayFixture stage = new GatewayFixture()
                        .withPortal(request ->
                                Answer.text(200, new String(request.body().readAllBytes(), ISO_8859_1)));
                RawClient client = stage.client()) {
            client.send(head(stage, "POST /x", "Expect: 100-continue\r\nContent-Length: 5\r\n"));
            assertThat(client.reply().status()).isEqualTo(100);
            assertThat(client.send("hello").reply().body()).isEqualTo("hello");
        }
    }

    @Test
    void a_body_with_invalid_framing_never_reaches_the_handler() throws IOException {
        AtomicInteger asked = new AtomicInteger();
        try (GatewayFixture stage = new GatewayFixture().withPortal(request -> {
                    asked.incrementAndGet();
                    return Answer.text(200, "done");
                });
                RawClient client = stage.client()) {
            String broken = head(stage, "POST /x", "Transfer-Encoding: chunked\r\n") + "5\nhello\r\n0\r\n\r\n";
            assertThat(client.exchange(broken).status()).isEqualTo(400);
        }
        assertThat(asked).hasValue(0);
    }

    @Test
    void an_unread_body_closes_the_connection_after_the_response() throws IOException {
        try (GatewayFixture stage = new GatewayFixture();
                RawClient client = stage.client()) {
            client.send(head(stage, "POST /x", "Content-Length: 500000\r\n") + "some");
            Reply reply = client.reply();
            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.header("Connection")).contains("close");
        }
    }

    @Test
    void a_handler_can_close_the_connection_of_a_client_that_sends_stray_bytes() throws IOException {
        try (GatewayFixture stage = new GatewayFixture()
                        .withPortal(_ -> Answer.text(200, "done").with("Connection", "close"));
                RawClient client = stage.client()) {
            assertThat(client.exchange(head(stage, "GET /x", "") + "a=b&c=d").body())
                    .isEqualTo("done");
            assertThat(client.readToEnd()).isEmpty();
        }
    }

    @Test
    void a_head_request_gets_the_length_without_a_body() throws IOException {
        try (GatewayFixture stage = new GatewayFixture();
                RawClient client = stage.client()) {
            Reply reply = client.send(head(stage, "HEAD /x", "")).reply(true);
            assertThat(reply.header("Content-Length")).contains("10");
            assertThat(client.exchange(head(stage, "GET /x", "")).body()).isEqualTo("portal /x\n");
        }
    }

    @Test
    void a_failing_handler_returns_500_and_the_connection_stays_open() throws IOException {
        try (GatewayFixture stage = new GatewayFixture().withPortal(request -> {
                    if (request.head().path().equals("/header"))
                        return Answer.empty(200).with("X-A", "b\r\nX-B: c");
                    throw new IllegalStateException("on purpose, in a test");
                });
                RawClient client = stage.client()) {
            assertThat(client.exchange(head(stage, "GET /", "")).body()).contains("500", "request");
            assertThat(client.exchange(head(stage, "GET /header", "")).status()).isEqualTo(500);
        }
    }

    @Test
    void two_cookies_of_one_name_are_refused() throws IOException {
        try (GatewayFixture stage = new GatewayFixture();
                RawClient client = stage.client()) {
            String two = "Cookie: carrel_user=ada; carrel_user=ben\r\n";
            assertThat(client.exchange(head(stage, "GET /", two)).status()).isEqualTo(400);
        }
    }

    @Test
    void requests_over_the_concurrency_limit_are_rejected_immediately() throws Exception {
        CountDownLatch arrived = new CountDownLatch(2);
        CountDownLatch go = new CountDownLatch(1);
        try (GatewayFixture stage = new GatewayFixture(GatewayFixture.settings(withLongTimeouts(2, 100)))
                        .withPortal(request -> {
                            arrived.countDown();
                            go.await(10, TimeUnit.SECONDS);
                            return Answer.text(200, "ok");
                        });
                RawClient one = stage.client();
                RawClient two = stage.client();
                RawClient three = stage.client()) {
            one.send(head(stage, "GET /", ""));
            two.send(head(stage, "GET /", ""));
            assertThat(arrived.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(three.exchange(head(stage, "GET /", "")).status()).isEqualTo(503);
            go.countDown();
            assertThat(one.reply().status()).isEqualTo(200);
            assertThat(two.reply().status()).isEqualTo(200);
        }
    }

    @Test
    void connections_over_the_total_or_per_address_limit_get_503() throws IOException {
        assertThirdConnectionRejected(2, 100);
        assertThirdConnectionRejected(100, 2);
    }

    private static void assertThirdConnectionRejected(int ofAll, int ofOne) throws IOException {
        GatewayLimits.Counts c = GatewayLimits.Counts.DEFAULT;
        GatewayLimits few = new GatewayLimits(
                GatewayLimits.Sizes.DEFAULT,
                new GatewayLimits.Counts(ofAll, ofOne, 5, 10, 10, c.upstreamPerSession(), c.idleUpstreamPerSession()),
                GatewayLimits.Timeouts.DEFAULT);
        try (GatewayFixture stage = new GatewayFixture(GatewayFixture.settings(few));
                RawClient one = stage.client();
                RawClient two = stage.client()) {
            assertThat(one.exchange(head(stage, "GET /", "")).status()).isEqualTo(200);
            assertThat(two.exchange(head(stage, "GET /", "")).status()).isEqualTo(200);
            try (RawClient three = stage.client()) {
                assertThat(three.reply().status()).isEqualTo(503);
            }
            one.close();
            Await.until(() -> stage.gateway().connections() == 1);
            try (RawClient four = stage.client()) {
                assertThat(four.exchange(head(stage, "GET /", "")).status()).isEqualTo(200);
            }
        }
    }

    @Test
    void the_last_allowed_request_on_a_connection_gets_connection_close() throws IOException {
        try (GatewayFixture stage = new GatewayFixture(GatewayFixture.settings(withLongTimeouts(10, 10)));
                RawClient client = stage.client()) {
            for (int i = 0; i < 4; i++)
                assertThat(client.exchange(head(stage, "GET /", "")).header("Connection"))
                        .isEmpty();
            assertThat(client.exchange(head(stage, "GET /", "")).header("Connection"))
                    .contains("close");
            assertThat(client.readToEnd()).isEmpty();
        }
    }

    @Test
    void slowly_sent_headers_and_a_stalled_body_time_out() throws Exception {
        GatewayLimits hurried = limits(10, 10, Duration.ofMillis(300), Duration.ofMillis(300));
        try (GatewayFixture stage = new GatewayFixture(GatewayFixture.settings(hurried)).withPortal(request -> {
            request.body().readAllBytes();
            return Answer.text(200, "read");
        })) {
            try (RawClient client = stage.client()) {
                Thread drip = Thread.ofPlatform().daemon().start(() -> drip(client));
                assertThat(client.reply().status()).isEqualTo(408);
                drip.interrupt();
                drip.join();
            }
            try (RawClient client = stage.client()) {
                client.send(head(stage, "POST /", "Content-Length: 5\r\n") + "he");
                assertThat(client.reply().status()).isEqualTo(408);
            }
        }
    }

    /// Sends header bytes slowly and forever, so that a timeout that restarted with each byte would never expire.
    private static void drip(RawClient client) {
        try {
            client.send("GET / HTTP/1.1\r\nX-A: ");
            while (true) {
                client.send("a");
                TimeUnit.MILLISECONDS.sleep(30);
            }
        } catch (IOException | InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /// A feed that the test controls.
    private static final class TestFeed implements Feed<Answer.Event> {
        final BlockingQueue<Answer.Event> events = new LinkedBlockingQueue<>();
        final CountDownLatch closed = new CountDownLatch(1);
        volatile boolean ended;

        @Override
        public Optional<Answer.Event> next(Duration timeout) throws InterruptedException {
            long left = timeout.toMillis();
            while (left > 0 && !ended) {
                Answer.Event event = events.poll(10, TimeUnit.MILLISECONDS);
                if (event != null) return Optional.of(event);
                left -= 10;
            }
            return Optional.ofNullable(events.poll());
        }

        @Override
        public boolean ended() {
            return ended && events.isEmpty();
        }

        @Override
        public void close() {
            ended = true;
            closed.countDown();
        }
    }

    @Test
    void events_arrive_as_they_happen_and_the_end_of_the_feed_ends_the_answer() throws Exception {
        TestFeed feed = new TestFeed();
        try (GatewayFixture stage = new GatewayFixture()
                        .withPortal(request -> request.head().path().equals("/events")
                                ? new Answer.Events(feed)
                                : Answer.text(200, "ok"));
                RawClient client = stage.client()) {
            client.send(head(stage, "GET /events", ""));
            assertThat(Backend.head(client.in())).contains("Content-Type: text/event-stream", "chunked");
            feed.events.add(new Answer.Event("stage", "{\"n\":1}"));
            String first = "event: stage\ndata: {\"n\":1}\n\n";
            assertThat(client.read(first.length() + 6)).isEqualTo("1c\r\n" + first + "\r\n");
            feed.events.add(new Answer.Event("", "x"));
            feed.ended = true;
            assertThat(client.read("9\r\ndata: x\n\n\r\n0\r\n\r\n".length())).endsWith("data: x\n\n\r\n0\r\n\r\n");
            assertThat(client.exchange(head(stage, "GET /", "")).body()).isEqualTo("ok");
            assertThat(feed.closed.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void a_feed_is_closed_when_its_client_disconnects_or_the_gateway_closes() throws Exception {
        for (boolean gatewayGoes : new boolean[] {false, true}) {
            TestFeed feed = new TestFeed();
            try (GatewayFixture stage = new GatewayFixture().withPortal(request -> new Answer.Events(feed))) {
                RawClient client = stage.client();
                client.send(head(stage, "GET /events", ""));
                Backend.head(client.in());
                if (gatewayGoes) stage.close();
                else client.abort();
                assertThat(feed.closed.await(10, TimeUnit.SECONDS)).isTrue();
                client.close();
            }
        }
    }

    @Test
    void a_waiting_page_learns_that_its_client_has_disconnected() throws Exception {
        BlockingQueue<Request> waiting = new LinkedBlockingQueue<>();
        CountDownLatch mayAnswer = new CountDownLatch(1);
        try (GatewayFixture stage = new GatewayFixture().withPortal(request -> {
            request.body().readAllBytes();
            waiting.add(request);
            mayAnswer.await();
            return Answer.text(200, "late");
        })) {
            Request received;
            try (RawClient client = stage.client()) {
                client.send(head(stage, "POST /x", "Content-Length: 5\r\n") + "hello");
                received = waiting.take();
                assertThat(received.isAbandoned()).isFalse();
            }
            Await.until(received::isAbandoned);
        } finally {
            mayAnswer.countDown();
        }
    }

    @Test
    void a_page_and_a_session_share_one_connection() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            for (int i = 0; i < 5; i++) {
                assertThat(client.exchange(head(stage, "GET /p", "")).body()).isEqualTo("portal /p\n");
                assertThat(client.exchange(stage.get("/s")).body()).startsWith("GET /s ");
            }
        }
    }
}
