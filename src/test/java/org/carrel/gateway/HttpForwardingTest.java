package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.text.Message;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.support.FreePort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the gateway forwards requests and responses without delaying, losing or duplicating anything.
class HttpForwardingTest {
    /// The size of a body that exceeds the 24 MiB that the tests allow for all buffers on its way.
    private static final int LARGE_MIB = 32;

    static String post(GatewayFixture stage, String lines, String body) {
        return "POST /p HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION) + "\r\nCookie: carrel_user=ada\r\n" + lines
                + "\r\n" + body;
    }

    @Test
    void forwards_to_an_app_on_a_unix_socket(@TempDir Path directory) throws IOException {
        for (boolean epoll : new boolean[] {true, false}) {
            GatewaySettings settings =
                    GatewayFixture.settings(GatewayLimits.DEFAULT).with(epoll);
            Path socket = directory.resolve(epoll + ".sock");
            try (Backend backend = Backend.echo();
                    GatewayFixture stage = new GatewayFixture(settings)
                            .with(ADA_SESSION, "ada", backend.alsoOn(socket), ProxyRules.PLAIN, List.of());
                    RawClient client = stage.client()) {
                for (int i = 0; i < 5; i++) {
                    assertThat(client.exchange(stage.get("/" + i)).body()).startsWith("GET /" + i + " ");
                    assertThat(client.exchange(post(stage, "Content-Length: 2\r\n", "ab"))
                                    .status())
                            .isEqualTo(200);
                }
            }
        }
    }

    @Test
    void pipelined_requests_are_answered_in_order() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < 50; i++) all.append(stage.get("/" + i));
            client.send(all.toString());
            for (int i = 0; i < 50; i++) assertThat(client.reply().body()).startsWith("GET /" + i + " ");
        }
    }

    @Test
    void a_pipelined_request_waits_behind_a_body() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send(post(stage, "Content-Length: 5\r\n", "hello") + stage.get("/next"));
            assertThat(client.reply().body()).startsWith("POST /p ");
            assertThat(client.reply().body()).startsWith("GET /next ");
            assertThat(backend.requests().getFirst().bodyText()).isEqualTo("hello");
        }
    }

    @Test
    void a_dead_pooled_connection_is_replaced_transparently() throws Exception {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            for (int i = 0; i < 20; i++) {
                assertThat(client.exchange(stage.get("/" + i)).status()).isEqualTo(200);
                backend.dropConnections();
            }
        }
    }

    @Test
    void retries_once_if_a_pooled_connection_closes_during_a_request() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        Backend.Script diesOnSecond = (request, in, out) -> {
            if (request.head().contains("/second") && requests.getAndIncrement() == 0) return false;
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes(ISO_8859_1));
            return true;
        };
        try (Backend backend = new Backend(diesOnSecond);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            assertThat(client.exchange(stage.get("/first")).body()).isEqualTo("ok");
            assertThat(client.exchange(stage.get("/second")).body()).isEqualTo("ok");
            assertThat(stage.metrics().retries()).isEqualTo(1);
            assertThat(backend.connections()).isEqualTo(2);
        }
    }

    @Test
    void a_post_is_never_sent_twice() throws IOException {
        AtomicInteger posts = new AtomicInteger();
        Backend.Script diesOnPost = (request, in, out) -> {
            if (request.line().startsWith("POST")) {
                posts.incrementAndGet();
                return false;
            }
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes(ISO_8859_1));
            return true;
        };
        try (Backend backend = new Backend(diesOnPost);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.exchange(stage.get("/"));
            assertThat(client.exchange(post(stage, "Content-Length: 2\r\n", "ab"))
                            .status())
                    .isEqualTo(502);
            assertThat(posts).hasValue(1);
        }
    }

    @Test
    void a_head_request_gets_the_length_without_a_body_and_keeps_the_connection() throws IOException {
        try (Backend backend = Backend.answering(request -> "HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n");
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            for (int i = 0; i < 3; i++) {
                Reply reply = client.send(stage.get("/").replace("GET", "HEAD")).reply(true);
                assertThat(reply.header("Content-Length")).contains("99");
            }
            assertThat(backend.connections()).isEqualTo(1);
        }
    }

    @Test
    void responses_without_a_body_end_after_their_headers() throws IOException {
        Backend statuses =
                Backend.answering(request -> "HTTP/1.1 " + request.line().substring(5, 8) + " X\r\n\r\n");
        try (statuses;
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", statuses);
                RawClient client = stage.client()) {
            assertThat(client.exchange(stage.get("/204")).status()).isEqualTo(204);
            assertThat(client.exchange(stage.get("/304")).status()).isEqualTo(304);
            assertThat(client.exchange(stage.get("/204")).status()).isEqualTo(204);
        }
    }

    @Test
    void forwards_interim_responses() throws IOException {
        Backend.Script early = (request, in, out) -> {
            out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
            out.write("HTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\n\r\n".getBytes(ISO_8859_1));
            out.flush();
            String body = new String(in.readNBytes(5), ISO_8859_1);
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n" + body).getBytes(ISO_8859_1));
            return true;
        };
        try (Backend backend = new Backend(early).leavingBodies();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send(post(stage, "Expect: 100-continue\r\nContent-Length: 5\r\n", ""));
            assertThat(client.reply().status()).isEqualTo(100);
            assertThat(client.reply().header("Link")).contains("</a.css>");
            assertThat(client.send("hello").reply().body()).isEqualTo("hello");
        }
    }

    @Test
    void forwards_response_chunks_and_trailers_unchanged() throws IOException {
        String body = "3;x\r\nabc\r\n0\r\nX-Sum: 3\r\n\r\n";
        try (Backend backend = Backend.answering(
                        request -> "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nTrailer: X-Sum\r\n\r\n" + body);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            for (int i = 0; i < 2; i++) {
                client.send(stage.get("/"));
                String head = Backend.head(client.in());
                assertThat(head).contains("Transfer-Encoding: chunked", "Trailer: X-Sum");
                assertThat(client.read(body.length())).isEqualTo(body);
            }
        }
    }

    @Test
    void a_close_delimited_response_also_closes_the_client_connection() throws IOException {
        Backend.Script untilClose = (request, in, out) -> {
            out.write("HTTP/1.1 200 OK\r\n\r\nall there is".getBytes(ISO_8859_1));
            return false;
        };
        try (Backend backend = new Backend(untilClose);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send(stage.get("/"));
            assertThat(client.readToEnd()).contains("Connection: close\r\n").endsWith("\r\n\r\nall there is");
        }
    }

    @Test
    void closes_the_connection_after_responding_to_an_http_1_0_client() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send(stage.get("/").replace("HTTP/1.1", "HTTP/1.0"));
            assertThat(client.readToEnd()).contains("Connection: close", "GET / HTTP/1.0\r\n");
        }
    }

    @Test
    void server_sent_events_are_forwarded_without_buffering() throws Exception {
        CountDownLatch seen = new CountDownLatch(1);
        Backend.Script events = (request, in, out) -> {
            out.write("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: 1\n\n".getBytes(ISO_8859_1));
            out.flush();
            seen.await(10, TimeUnit.SECONDS);
            out.write("data: 2\n\n".getBytes(ISO_8859_1));
            return false;
        };
        try (Backend backend = new Backend(events);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send(stage.get("/"));
            Backend.head(client.in());
            assertThat(client.read(9)).isEqualTo("data: 1\n\n");
            assertThat(stage.longConnections()).isEqualTo(1);
            seen.countDown();
            assertThat(client.readToEnd()).isEqualTo("data: 2\n\n");
        }
    }

    /// For one of these response sizes, the kernel buffers all but a small remainder. The remainder stays in the
    /// gateway for longer than the linger time of a closing connection.
    @Test
    @Tag("slow")
    void the_last_response_on_a_connection_waits_for_a_client_that_pauses() throws Exception {
        byte[] step = new byte[96 * 1024];
        int fewest = 33; // The kernel buffers up to 4 MiB (`net.ipv4.tcp_wmem`).
        Backend.Script sized = (request, _, out) -> {
            int steps = Integer.parseInt(request.line().split("[ /]+")[1]);
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + steps * step.length + "\r\n\r\n").getBytes(ISO_8859_1));
            for (int i = 0; i < steps; i++) out.write(step);
            return false;
        };
        List<RawClient> clients = new ArrayList<>();
        try (Backend backend = new Backend(sized);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend)) {
            for (int steps = fewest; steps < 45; steps++) {
                clients.add(new RawClient(stage.gateway().address(), 16 * 1024));
                String request = stage.get("/" + steps).replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n");
                Backend.head(clients.getLast().send(request).in());
            }
            TimeUnit.SECONDS.sleep(4); // This sleep is the client pause under test.
            for (int i = 0; i < clients.size(); i++)
                assertThat(clients.get(i).in().transferTo(OutputStream.nullOutputStream()))
                        .isEqualTo((long) (fewest + i) * step.length);
        } finally {
            for (RawClient client : clients) client.close();
        }
    }

    @Test
    void a_large_response_waits_for_a_slow_reader_and_is_not_held_in_memory() throws Exception {
        long size = (long) LARGE_MIB << 20;
        AtomicInteger sentMiB = new AtomicInteger();
        Backend.Script large = (request, in, out) -> {
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + size + "\r\n\r\n").getBytes(ISO_8859_1));
            byte[] block = new byte[1 << 20];
            for (int i = 0; i < LARGE_MIB; i++) {
                out.write(block);
                sentMiB.incrementAndGet();
            }
            return true;
        };
        try (Backend backend = new Backend(large);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = new RawClient(stage.gateway().address(), 16 * 1024)) {
            client.send(stage.get("/"));
            Backend.head(client.in());
            Await.untilStable(sentMiB::get);
            assertThat(sentMiB.get())
                    .as("MiB taken from the workload while nobody reads")
                    .isLessThan(24);
            assertThat(skip(client.in(), size)).isEqualTo(size);
            assertThat(client.exchange(stage.get("/")).status()).isEqualTo(200);
        }
    }

    @Test
    void unread_pipelined_responses_do_not_accumulate() throws Exception {
        String body = "x".repeat(50_000);
        try (Backend backend = Backend.answering(request -> "HTTP/1.1 200 OK\r\nContent-Length: 50000\r\n\r\n" + body);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = new RawClient(stage.gateway().address(), 16 * 1024)) {
            // All these requests fit into a single read by the gateway.
            client.send(stage.get("/").repeat(500));
            Await.untilStable(() -> backend.requests().size());
            assertThat(backend.requests()).as("asked of the workload").hasSizeLessThan(200);
            for (int i = 0; i < 500; i++) assertThat(client.reply().status()).isEqualTo(200);
        }
    }

    @Test
    void a_large_upload_waits_for_a_slow_workload() throws Exception {
        long size = (long) LARGE_MIB << 20;
        CountDownLatch go = new CountDownLatch(1);
        Backend.Script slow = (request, in, out) -> {
            go.await(20, TimeUnit.SECONDS);
            long read = skip(in, size);
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\n" + read).getBytes(ISO_8859_1));
            return true;
        };
        AtomicInteger sentMiB = new AtomicInteger();
        try (Backend backend = new Backend(slow).leavingBodies();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send(post(stage, "Content-Length: " + size + "\r\n", ""));
            Thread sender = Thread.ofVirtual().start(() -> upload(client, sentMiB));
            Await.untilStable(sentMiB::get);
            assertThat(sentMiB.get())
                    .as("MiB taken from the client while nobody reads")
                    .isLessThan(24);
            go.countDown();
            // Wait for the upload first, because the client's timeout should cover only the response.
            assertThat(sender.join(Duration.ofMinutes(2))).as("all is sent").isTrue();
            assertThat(client.reply().body()).isEqualTo(Long.toString(size));
            assertThat(stage.input()).isEqualTo(size);
        }
    }

    private static void upload(RawClient client, AtomicInteger sentMiB) {
        try {
            byte[] block = new byte[1 << 20];
            for (int i = 0; i < LARGE_MIB; i++) {
                client.send(block);
                sentMiB.incrementAndGet();
            }
        } catch (IOException gone) {
            // The test's assertions detect an incomplete upload.
        }
    }

    static long skip(InputStream in, long size) throws IOException {
        byte[] block = new byte[1 << 16];
        long total = 0;
        while (total < size) {
            int count = in.read(block, 0, (int) Math.min(block.length, size - total));
            if (count < 0) break;
            total += count;
        }
        return total;
    }

    @Test
    void forwards_a_response_that_arrives_before_the_request_body_is_complete() throws IOException {
        Backend.Script early = (request, in, out) -> {
            out.write("HTTP/1.1 413 Too Large\r\nContent-Length: 3\r\n\r\nno\n".getBytes(ISO_8859_1));
            out.flush();
            in.readNBytes(10);
            return false;
        };
        try (Backend backend = new Backend(early).leavingBodies();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send(post(stage, "Content-Length: 1000000\r\n", "only a bit"));
            Reply reply = client.reply();
            assertThat(reply.status()).isEqualTo(413);
            assertThat(reply.header("Connection")).contains("close");
            assertThat(client.readToEnd()).isEmpty();
        }
    }

    @Test
    void an_app_that_rejects_an_upload_and_closes_its_socket_gets_its_response_through(@TempDir Path sockets)
            throws Exception {
        Backend.Script rejecting = (request, in, out) -> {
            in.readNBytes(100_000);
            out.write("HTTP/1.1 413 Too Large\r\nContent-Length: 3\r\n\r\nno\n".getBytes(ISO_8859_1));
            out.flush();
            return false;
        };
        byte[] body = new byte[5_000_000];
        try (Backend backend = new Backend(rejecting).leavingBodies()) {
            for (Endpoint endpoint : List.of(backend.endpoint(), backend.alsoOn(sockets.resolve("app"))))
                try (GatewayFixture stage =
                        new GatewayFixture().with(ADA_SESSION, "ada", endpoint, ProxyRules.PLAIN, List.of())) {
                    // The response races with the next write to the app.
                    for (int i = 0; i < 10; i++)
                        try (var uploads = Executors.newVirtualThreadPerTaskExecutor();
                                RawClient client = stage.client()) {
                            client.send(post(stage, "Content-Length: " + body.length + "\r\n", ""));
                            uploads.submit(() -> client.send(body));
                            assertThat(client.reply().status())
                                    .as("%s", endpoint)
                                    .isEqualTo(413);
                        }
                }
        }
    }

    @Test
    void distinguishes_an_unreachable_app_from_one_that_closes_without_responding() throws IOException {
        int nobody = FreePort.next();
        try (GatewayFixture stage = new GatewayFixture()
                        .with(ADA_SESSION, "ada", new Endpoint.Tcp(nobody), ProxyRules.PLAIN, List.of());
                RawClient client = stage.client()) {
            assertThat(client.exchange(stage.get("/")).status()).isEqualTo(502);
            assertThat(((ProxyFailure.NotResponding)
                                    stage.failedRequests().getFirst().reason())
                            .busy())
                    .isFalse();
        }
        try (Backend closes = new Backend((request, in, out) -> false);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", closes);
                RawClient client = stage.client()) {
            assertThat(client.exchange(stage.get("/")).status()).isEqualTo(502);
            assertThat(stage.failedRequests().getFirst().reason())
                    .isEqualTo(new ProxyFailure.ConnectionClosed(
                            Message.plain("The app closed the connection without sending a response.")));
            assertThat(client.exchange(stage.get("/")).status())
                    .as("the connection goes on")
                    .isEqualTo(502);
        }
    }

    @Test
    void does_not_forward_a_malformed_response() throws IOException {
        for (String unsound : new String[] {
            "HTTP/1.1 200 OK\nContent-Length: 2\n\nok",
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 3\r\n\r\nok",
            "HTTP/1.1 200 OK\r\nContent-Length: 2, 3\r\n\r\nok",
            "HTTP/1.1 200 OK\r\nContent-Length: 2,\r\n\r\nok",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\n\r\n",
            "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n",
            "HTTP/2 200\r\n\r\n",
            "HTTP/1.1 200 OK\r\nX-A: b\r\n c\r\n\r\n",
            "HTTP/1.1 099 OK\r\n\r\n",
            "hello"
        }) {
            Backend.Script script = (request, in, out) -> {
                out.write(unsound.getBytes(ISO_8859_1));
                return false;
            };
            try (Backend backend = new Backend(script);
                    GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                    RawClient client = stage.client()) {
                Reply reply = client.exchange(stage.get("/"));
                assertThat(reply.status()).as(unsound).isEqualTo(502);
                assertThat(reply.body()).isEqualTo("instead\n");
                assertThat(stage.failedRequests().getFirst().reason()).isInstanceOf(ProxyFailure.InvalidResponse.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 2\r\nContent-Length: 2\r\n\r\nhi",
                "Content-Length: 2, 2\r\n\r\nhi",
                "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n",
                "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n",
                "Transfer-Encoding: identity\r\nContent-Length: 2\r\n\r\nhi"
            })
    void reduces_redundant_framing_headers_of_a_response_to_one(String rest) throws IOException {
        Backend.Script script = (request, in, out) -> {
            out.write(("HTTP/1.1 200 OK\r\n" + rest).getBytes(ISO_8859_1));
            return true;
        };
        try (Backend backend = new Backend(script);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            Reply reply = client.exchange(stage.get("/"));
            assertThat(reply.body()).isEqualTo("hi");
            assertThat(reply.head())
                    .containsOnlyOnce(rest.contains("chunked") ? "Transfer-Encoding" : "Content-Length");
            assertThat(client.exchange(stage.get("/")).body())
                    .as("the next one")
                    .isEqualTo("hi");
        }
    }

    @Test
    void extra_bytes_after_a_response_are_never_treated_as_the_next_response() throws IOException {
        Backend.Script two = (request, in, out) -> {
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
                            + "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil")
                    .getBytes(ISO_8859_1));
            return true;
        };
        try (Backend backend = new Backend(two);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            for (int i = 0; i < 5; i++)
                assertThat(client.exchange(stage.get("/")).body()).isEqualTo("ok");
            assertThat(backend.connections()).as("none was used again").isEqualTo(5);
        }
    }

    @Test
    void requests_in_flight_complete_when_the_gateway_closes() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        Backend.Script slow = (request, in, out) -> {
            arrived.countDown();
            go.await(10, TimeUnit.SECONDS);
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ndone".getBytes(ISO_8859_1));
            return true;
        };
        try (Backend backend = new Backend(slow);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client();
                RawClient idle = stage.client()) {
            idle.exchange("GET / HTTP/1.1\r\nHost: " + stage.portal() + "\r\n\r\n");
            client.send(stage.get("/"));
            assertThat(arrived.await(10, TimeUnit.SECONDS)).isTrue();
            Thread closing = Thread.ofVirtual().start(stage::close);
            assertThat(idle.readToEnd())
                    .as("an idle connection is closed at once")
                    .isEmpty();
            go.countDown();
            Reply reply = client.reply();
            assertThat(reply.body()).isEqualTo("done");
            closing.join();
            assertThat(stage.openLeases()).isZero();
        }
    }

    @Test
    void a_non_websocket_upgrade_is_relayed_and_supports_half_close() throws IOException {
        Backend.Script tcp = (request, in, out) -> {
            out.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\nhi "
                    .getBytes(ISO_8859_1));
            out.flush();
            String all = new String(in.readAllBytes(), ISO_8859_1);
            out.write(("got " + all).getBytes(ISO_8859_1));
            return false;
        };
        try (Backend backend = new Backend(tcp);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send("GET /t HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION)
                    + "\r\nAuthorization: Bearer ada\r\nConnection: upgrade\r\nUpgrade: tcp\r\n\r\n");
            assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 101 ").contains("Upgrade: tcp");
            client.send("\u0000\u0001 raw bytes");
            client.finishSending();
            assertThat(client.readToEnd()).isEqualTo("hi got \u0000\u0001 raw bytes");
            Await.until(() -> stage.longConnections() == 0);
        }
    }

    @Test
    void a_rejected_upgrade_closes_both_connections() throws IOException {
        try (Backend backend = Backend.answering(request -> "HTTP/1.1 403 Forbidden\r\nContent-Length: 2\r\n\r\nno");
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            client.send("GET /t HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION)
                    + "\r\nAuthorization: Bearer ada\r\nConnection: upgrade\r\nUpgrade: tcp\r\n\r\n");
            Reply reply = client.reply();
            assertThat(reply.status()).isEqualTo(403);
            assertThat(client.readToEnd()).isEmpty();
            Await.until(() -> backend.openConnections() == 0);
        }
    }

    @Test
    void an_ended_session_is_unreachable_over_a_persistent_connection() throws IOException {
        try (Backend backend = Backend.echo();
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            assertThat(client.exchange(stage.get("/")).status()).isEqualTo(200);
            stage.end(ADA_SESSION);
            assertThat(client.exchange(stage.get("/")).status()).isEqualTo(404);
            assertThat(backend.requests()).hasSize(1);
            Await.until(() -> stage.openLeases() == 0);
        }
    }

    @Test
    void injects_the_toolbar_into_a_page_with_any_framing() throws IOException {
        String page = "<!DOCTYPE html><html><head lang=\"en\"><title>x</title></head><body>plot</body></html>";
        String barred = page.replace("lang=\"en\">", "lang=\"en\"><script defer src=\"/.carrel/bar.js\"></script>");
        String type = "HTTP/1.1 200 OK\r\nContent-Type: text/html; charset=utf-8\r\n";
        for (String framed : new String[] {
            type + "Content-Length: " + page.length() + "\r\n\r\n" + page,
            type + "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(page.length()) + "\r\n" + page
                    + "\r\n0\r\nX-Sum: 1\r\n\r\n",
            type + "\r\n" + page
        }) {
            Backend.Script script = (request, in, out) -> {
                for (byte b : framed.getBytes(ISO_8859_1)) {
                    out.write(b);
                    out.flush();
                }
                return framed.contains("Length") || framed.contains("chunked");
            };
            try (Backend backend = new Backend(script);
                    GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                    RawClient client = stage.client()) {
                String document =
                        stage.get("/").replace("Cookie", "Sec-Fetch-Dest: document\r\nAccept-Encoding: gzip\r\nCookie");
                assertThat(client.exchange(document).body()).isEqualTo(barred);
                assertThat(backend.last().header("Accept-Encoding")).contains("identity");
                if (framed.contains("Length"))
                    assertThat(client.exchange(stage.get("/frame")).body()).isEqualTo(page);
            }
        }
    }

    @Test
    void injects_the_toolbar_for_navigations_over_plain_http_but_not_for_script_requests() throws IOException {
        String page = "<html><head></head></html>";
        String answer = "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 26\r\n\r\n" + page;
        try (Backend backend = Backend.answering(request -> answer);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            String navigation = "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8\r\nCookie";
            assertThat(client.exchange(stage.get("/").replace("Cookie", navigation))
                            .body())
                    .contains("/.carrel/bar.js");
            assertThat(client.exchange(stage.get("/").replace("Cookie", "Accept: text/html, */*; q=0.01\r\nCookie"))
                            .body())
                    .isEqualTo(page);
        }
    }

    @Test
    void a_page_without_a_head_and_anything_compressed_pass_untouched() throws IOException {
        String plain = "x".repeat(40_000);
        for (String answer : new String[] {
            "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 40000\r\n\r\n" + plain,
            "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Encoding: gzip\r\nContent-Length: 6\r\n\r\n<head>",
            "HTTP/1.1 404 No\r\nContent-Type: text/html\r\nContent-Length: 6\r\n\r\n<head>",
            "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 6\r\n\r\n<head>",
            "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 5\r\n\r\n<head"
        }) {
            try (Backend backend = Backend.answering(request -> answer);
                    GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                    RawClient client = stage.client()) {
                String document = stage.get("/").replace("Cookie", "Sec-Fetch-Dest: document\r\nCookie");
                assertThat(client.exchange(document).body())
                        .isEqualTo(answer.substring(answer.indexOf("\r\n\r\n") + 4));
            }
        }
    }

    @Test
    void unsolicited_data_from_an_app_closes_its_connection() throws IOException {
        Backend.Script chatty = (request, in, out) -> {
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes(ISO_8859_1));
            out.flush();
            OutputStream later = out;
            Thread.ofVirtual().start(() -> chat(later));
            return true;
        };
        try (Backend backend = new Backend(chatty);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
                RawClient client = stage.client()) {
            assertThat(client.exchange(stage.get("/")).body()).isEqualTo("ok");
            Await.until(() -> backend.openConnections() == 0);
        }
    }

    private static void chat(OutputStream out) {
        try {
            TimeUnit.MILLISECONDS.sleep(50);
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil".getBytes(ISO_8859_1));
            out.flush();
        } catch (IOException | InterruptedException gone) {
            Thread.currentThread().interrupt();
        }
    }
}
