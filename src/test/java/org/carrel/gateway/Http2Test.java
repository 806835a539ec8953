package org.carrel.gateway;

import static io.netty.handler.codec.http2.Http2Error.ENHANCE_YOUR_CALM;
import static io.netty.handler.codec.http2.Http2Error.FLOW_CONTROL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.INTERNAL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.NO_ERROR;
import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.REFUSED_STREAM;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.GatewayFixture.BEN_SESSION;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.Cookie;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.http2.Http2Limits;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.DirectoryTree;
import org.carrel.gateway.support.FakeApi;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawHttp2Client;
import org.carrel.gateway.support.RawHttp2Client.GoAway;
import org.carrel.gateway.support.RawHttp2Client.Stream;
import org.carrel.gateway.tls.FileCertificate;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.PemFiles;
import org.carrel.support.TrustAllTls;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class Http2Test {
    private static final int FILES = 50;
    private static final int WINDOW = 65_535;
    private static final String LARGE = "abcdefghijklmnopqrstuvw".repeat(20_000);
    private static final int ENDLESS_PIECES = 1024;

    @TempDir
    static Path made;

    private static FileCertificate certificate;
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicInteger pieces = new AtomicInteger();
    private final Backend backend = new Backend(this::answer);
    private GatewayFixture stage;
    private RawHttp2Client client;

    @BeforeAll
    static void make() throws Exception {
        PemFiles files = PemFiles.make(made, "portal");
        certificate = FileCertificate.open(files.certificate(), files.key(), InstantSource.system());
    }

    @AfterAll
    static void forget() {
        certificate.close();
    }

    @AfterEach
    void close() throws IOException {
        released.countDown();
        if (client != null) client.close();
        stage.close();
        backend.close();
    }

    private boolean answer(Backend.ReceivedRequest request, InputStream in, OutputStream out)
            throws IOException, InterruptedException {
        String path = request.line().split(" ")[1];
        if (path.equals("/held")) released.await();
        String answer = switch (path) {
            case "/large" -> ok("", LARGE);
            case "/echo" -> ok("", request.bodyText());
            case "/head" -> "HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n";
            case "/none" -> "HTTP/1.1 204 No Content\r\nContent-Length: 7\r\nKeep-Alive: timeout=5\r\n\r\n";
            case "/hints" -> "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n".repeat(20) + ok("", "late");
            case "/fields" -> ok("X-Long: " + "v".repeat(20_000) + "\r\n", "");
            case "/chunks" ->
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1;x\r\nc\r\n0\r\nA: b\r\n\r\n";
            case "/close" -> "HTTP/1.0 200 OK\r\n\r\nto the end";
            case "/cut" -> "HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\ncut";
            case "/events", "/endless" -> "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n:\n\n";
            case "/page" -> ok("Content-Type: text/html\r\n", "<html><head></head>" + scripts() + "</html>");
            default ->
                path.endsWith(".js")
                        ? ok("Content-Type: text/javascript\r\n", "window.loaded = (window.loaded || 0) + 1")
                        : ok("", path);
        };
        out.write(answer.getBytes(ISO_8859_1));
        if (path.equals("/events")) released.await();
        while (path.equals("/endless") && pieces.incrementAndGet() < ENDLESS_PIECES) out.write(new byte[64 * 1024]);
        return !List.of("/close", "/cut", "/events", "/endless").contains(path);
    }

    private static String ok(String fields, String body) {
        return "HTTP/1.1 200 OK\r\n" + fields + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String scripts() {
        return IntStream.range(0, FILES)
                .mapToObj(i -> "<script src=" + i + ".js></script>")
                .collect(Collectors.joining());
    }

    @Test
    void the_app_gets_an_http_1_request_with_joined_cookies_and_rewritten_identity_headers() throws Exception {
        connect();
        Stream stream = get("/a?b=c", "cookie", "x=1", "cookie", "y=2", "x-forwarded-proto", "ftp", "te", "trailers");
        assertThat(stream.body()).isEqualTo("/a?b=c");
        Backend.ReceivedRequest seen = backend.last();
        assertThat(seen.line()).isEqualTo("GET /a?b=c HTTP/1.1");
        assertThat(seen.header("Host")).contains(stage.origin(ADA_SESSION));
        assertThat(seen.header("Cookie")).contains("x=1; y=2");
        assertThat(seen.header("X-Forwarded-Proto")).contains("https");
        assertThat(seen.head()).doesNotContain("carrel_user", "ftp", "trailers", "chunked");
    }

    @Test
    void a_download_waits_for_the_flow_control_window() throws Exception {
        connect();
        stage.withPortal(_ -> new Answer.Download(
                "large", OptionalLong.empty(), out -> out.write(LARGE.getBytes(StandardCharsets.US_ASCII))));
        Stream stream = client.open(true, to(stage.portal(), "GET", "/file")).pauseReading();
        client.await(() -> stream.received() == WINDOW);
        assertThat(stream.resumeReading().body()).isEqualTo(LARGE);
    }

    @Test
    void published_files_wait_for_the_flow_control_window(@TempDir Path directory) throws Exception {
        connect();
        stage.withPortal(request -> new Answer.File(
                new DirectoryTree(directory, ""), request.head().path(), Answer.File.Use.PAGE, () -> true));
        for (String content : List.of(LARGE, LARGE.substring(0, 200_000))) {
            String path = "/" + content.length();
            Files.writeString(directory.resolve(path.substring(1)), content);
            Stream stream = client.open(true, to(stage.portal(), "GET", path)).pauseReading();
            client.await(() -> stream.received() == WINDOW);
            assertThat(client.open(true, to(stage.portal(), "HEAD", path)).header("content-length"))
                    .contains("" + content.length());
            assertThat(client.open(true, to(stage.portal(), "GET", path, "range", "bytes=1-3"))
                            .body())
                    .isEqualTo("bcd");
            assertThat(stream.resumeReading().body()).isEqualTo(content);
        }
    }

    @Test
    void calls_to_an_api_keep_their_bodies_while_they_wait_for_a_process() throws Exception {
        connect();
        FakeApi api = new FakeApi();
        stage.gateway().setPublishedApis(api);
        List<String> head = List.of(
                ":method",
                "POST",
                ":scheme",
                "https",
                ":authority",
                stage.portal(),
                ":path",
                "/content/tides/echo",
                "authorization",
                "Bearer ada");
        List<Stream> calls = new ArrayList<>();
        for (int i = 0; i < FILES; i++) calls.add(client.open(false, head).send("call " + i, true));
        Await.until(() -> api.load().active() == FILES);
        stage.withReplica(new SessionId("dddddddddddddddd"), backend.endpoint(), false);
        for (int i = 0; i < FILES; i++) assertThat(calls.get(i).body()).isEqualTo("call " + i);
        Await.until(() -> api.load().active() == 0);
    }

    @Test
    void websockets_are_not_offered() throws Exception {
        connect();
        client.sync();
        assertThat(client.settings)
                .containsEntry((int) Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS, Http2Limits.MAX_STREAMS)
                .doesNotContainKey((int) Http2CodecUtil.SETTINGS_ENABLE_CONNECT_PROTOCOL);
    }

    @Test
    void forwards_responses_with_any_framing() throws Exception {
        connect();
        assertThat(get("/large").body()).isEqualTo(LARGE);
        assertThat(get("/chunks").body()).isEqualTo("abc");
        assertThat(get("/chunks").header("transfer-encoding")).isEmpty();
        assertThat(get("/close").body()).isEqualTo("to the end");
        assertThat(get("/fields").header("x-long")).contains("v".repeat(20_000));
        assertThat(get("/none").header("content-length")).isEmpty();
        assertThat(client.open(true, request("HEAD", "/head")).header("content-length"))
                .contains("7");
        assertThat(get("/page", "sec-fetch-dest", "document").body())
                .startsWith("<html><head><script defer src=\"/.carrel/bar.js\">")
                .endsWith("</html>");
    }

    @Test
    void forwards_interim_responses_up_to_the_limit() throws Exception {
        connect();
        Stream stream = get("/hints");
        assertThat(stream.body()).isEqualTo("late");
        assertThat(stream.heads).hasSize(17);
        assertThat(stream.heads.getFirst().status()).hasToString("103");
    }

    @Test
    void a_truncated_response_resets_only_its_own_stream() throws Exception {
        connect();
        assertThat(get("/cut").reset()).isEqualTo(INTERNAL_ERROR);
        assertThat(get("/next").body()).isEqualTo("/next");
    }

    @Test
    void a_real_client_uploads_with_and_without_a_length_to_a_session_and_to_a_page() throws Exception {
        open(GatewayLimits.DEFAULT);
        stage.withPortal(request ->
                Answer.text(200, new String(request.body(1 << 21).readAllBytes(), ISO_8859_1)));
        byte[] large = LARGE.getBytes(ISO_8859_1);
        try (HttpClient java =
                HttpClient.newBuilder().sslContext(TrustAllTls.context()).build()) {
            for (String path : List.of("/s/" + ADA_SESSION + "/echo", "/upload"))
                for (HttpRequest.BodyPublisher body : List.of(
                        HttpRequest.BodyPublishers.ofByteArray(large),
                        HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(large)))) {
                    URI uri = URI.create(
                            "https://127.0.0.1:" + stage.gateway().address().getPort() + path);
                    HttpRequest request = HttpRequest.newBuilder(uri)
                            .header("Authorization", "Bearer ada")
                            .expectContinue(path.equals("/upload"))
                            .timeout(Duration.ofSeconds(30))
                            .POST(body)
                            .build();
                    HttpResponse<String> answer = java.send(request, HttpResponse.BodyHandlers.ofString());
                    assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
                    assertThat(answer.body()).isEqualTo(LARGE);
                }
        }
    }

    @Test
    void request_smuggling_attempts_never_reach_the_app() throws Exception {
        connect();
        String host = stage.origin(ADA_SESSION);
        List<List<String>> malformed = List.of(
                request("GET", "/", "a", "b\r\nremote-user: ben"),
                request("GET", "/", "a", "b\nc: d"),
                request("GET", "/", "a", "b\0"),
                request("GET", "/", "a", " b"),
                request("GET", "/", "cookie", "a=b\r\n\r\nGET /second HTTP/1.1"),
                request("GET", "/", "a: b\r\nc", "d"),
                request("GET", "/", "a:b", "c"),
                request("GET", "/", "Upper", "c"),
                request("GET", "/", "", "c"),
                request("GET", "/", "transfer-encoding", "chunked"),
                request("GET", "/", "connection", "upgrade"),
                request("GET", "/", "upgrade", "websocket"),
                request("GET", "/", "te", "gzip"),
                request("GET", "/", "host", stage.origin(BEN_SESSION)),
                request("GET", "/", "content-length", "5"),
                request("GET", "/", ":path", "/second"),
                request("GET", "/a HTTP/1.1\r\nHost: " + host + "\r\n\r\nGET /second"),
                request("GET", "/a b"),
                request("GET", "https://" + host + "/"),
                request("GET", ""),
                request("GET /a", "/"),
                List.of(":method", "GET", ":scheme", "https", ":authority", host),
                List.of(":method", "GET", ":scheme", "https", ":authority", host, ":path", "/", ":path", "/"),
                List.of(":method", "CONNECT", ":protocol", "websocket", ":scheme", "https", ":path", "/"));
        for (List<String> fields : malformed) {
            Stream stream = client.open(true, fields);
            client.sync();
            assertThat(backend.connections()).as("%s", fields).isZero();
            assertThat(stream.reset()).as("%s", fields).isEqualTo(PROTOCOL_ERROR);
        }
        assertThat(stage.admissions()).isZero();
        assertThat(get("/sound").status()).isEqualTo(200);
    }

    @Test
    void rejects_the_same_requests_as_http_1_and_keeps_the_connection_open() throws Exception {
        connect();
        assertThat(get("/a/../b").status()).isEqualTo(400);
        assertThat(get("/", "transfer_encoding", "chunked").status()).isEqualTo(400);
        assertThat(get("/", "content-length", "0", "content-length", "0").status())
                .isEqualTo(400);
        assertThat(get("/", "a", "b\1").status()).isEqualTo(400);
        assertThat(get("/", "a", "b".repeat(33_000)).status()).isEqualTo(431);
        assertThat(get("/", "a", "b".repeat(40_000)).status()).isEqualTo(431);
        assertThat(client.open(true, request("TRACE", "/")).status()).isEqualTo(405);
        assertThat(client.open(true, List.of(":method", "CONNECT", ":authority", stage.portal()))
                        .status())
                .isEqualTo(405);
        assertThat(client.open(true, to("other.test", "GET", "/")).status()).isEqualTo(421);
        assertThat(backend.connections()).isZero();
        assertThat(get("/sound").status()).isEqualTo(200);
    }

    @Test
    void a_content_length_mismatch_resets_the_stream_and_forwards_no_excess_bytes() throws Exception {
        connect();
        Stream longer = post("/echo", "content-length", "4").send("ab", false);
        Await.until(() -> backend.rawBytes().endsWith("ab"));
        assertThat(longer.send("cdGET /second HTTP/1.1\r\n\r\n", false).reset()).isEqualTo(PROTOCOL_ERROR);
        assertThat(post("/echo", "content-length", "4").send("abc", true).reset())
                .isEqualTo(PROTOCOL_ERROR);
        post("/echo", "content-length", "0").send("GET /second", true);
        assertThat(get("/sound").status()).isEqualTo(200);
        assertThat(backend.rawBytes()).doesNotContain("second");
    }

    @Test
    void trailers_end_a_body_and_are_dropped() throws Exception {
        connect();
        Stream stream = post("/echo").send("ab", false);
        client.headers(stream.id, true, List.of("remote-user", "ben"));
        assertThat(stream.body()).isEqualTo("ab");
        assertThat(backend.rawBytes()).doesNotContain("ben");
    }

    @Test
    void each_host_on_a_connection_has_its_own_session_and_credential() throws Exception {
        connect();
        try (Backend bens = Backend.answering(request -> ok("", "ben's"))) {
            stage.with(BEN_SESSION, "ben", bens);
            assertThat(get("/hers").body()).isEqualTo("/hers");
            int identified = stage.identifications();
            assertThat(client.open(true, to(stage.origin(BEN_SESSION), "GET", "/", "cookie", "carrel_user=ada"))
                            .status())
                    .isEqualTo(404);
            assertThat(stage.identifications())
                    .as("the same cookie, for another origin")
                    .isGreaterThan(identified);
            assertThat(client.open(true, to(stage.origin(BEN_SESSION), "GET", "/", "cookie", "carrel_user=ben"))
                            .body())
                    .isEqualTo("ben's");
            assertThat(client.open(true, to(stage.origin(ADA_SESSION), "GET", "/"))
                            .status())
                    .isEqualTo(401);
            assertThat(client.open(true, to(stage.portal(), "GET", "/x")).body())
                    .isEqualTo("portal /x\n");
            assertThat(bens.requests()).hasSize(1);
        }
    }

    @Test
    void an_unread_download_applies_backpressure_and_blocks_no_other_stream() throws Exception {
        connect();
        Stream download = get("/endless").pauseReading();
        client.await(() -> download.received() == WINDOW);
        Await.untilStable(pieces::get);
        assertThat(pieces.get()).isLessThan(ENDLESS_PIECES / 2);
        assertThat(get("/large").body()).isEqualTo(LARGE);
        assertThat(download.received()).isEqualTo(WINDOW);
        download.resumeReading();
        client.await(() -> download.received() > 1 << 20);
        download.cancel();
        Await.until(() -> stage.longConnections() == 0);
    }

    @Test
    void many_unread_responses_block_no_other_stream_and_arrive_complete() throws Exception {
        connect();
        List<Stream> downloads = new ArrayList<>();
        for (int i = 0; i < 6; i++) downloads.add(get("/large").pauseReading());
        client.await(() -> downloads.stream().allMatch(download -> download.received() == WINDOW));
        assertThat(get("/large").body()).isEqualTo(LARGE);
        for (Stream download : downloads) download.resumeReading();
        for (Stream download : downloads) assertThat(download.body()).isEqualTo(LARGE);
    }

    @Test
    void an_unread_upload_gets_no_window_update_and_may_not_exceed_its_window() throws Exception {
        connect();
        stage.gatedBy(gate -> request -> {
            released.await();
            return gate.admit(request);
        });
        Stream upload = post("/echo").send(new byte[WINDOW], false);
        assertThat(client.open(true, to(stage.portal(), "GET", "/x")).status()).isEqualTo(200);
        assertThat(upload.window()).isZero();
        client.frame(Http2FrameTypes.DATA, 0, upload.id, new byte[1]);
        assertThat(upload.reset()).isEqualTo(FLOW_CONTROL_ERROR);
    }

    @Test
    void slow_responses_do_not_block_other_streams() throws Exception {
        connect();
        for (int i = 0; i < 20; i++) get("/held");
        assertThat(get("/quick").body()).isEqualTo("/quick");
    }

    @Test
    void requests_over_the_connection_limit_of_a_session_wait_for_a_connection() throws Exception {
        connect(counts(4_096, 100_000, 1_000, 2));
        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < 100; i++) streams.add(i % 10 == 0 ? post("/held").send("x", true) : get("/held"));
        Await.until(() -> backend.requests().size() == 2);
        released.countDown();
        for (Stream stream : streams) assertThat(stream.status()).isEqualTo(200);
    }

    @Test
    void a_busy_workload_with_one_thread_and_a_small_backlog_answers_all(@TempDir Path directory) throws Exception {
        connect();
        Path socket = directory.resolve("s");
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(socket), 1);
            stage.with(ADA_SESSION, "ada", new Endpoint.Unix(socket.toString()), ProxyRules.PLAIN, List.of());
            List<Stream> streams = new ArrayList<>();
            for (int i = 0; i < FILES; i++) streams.add(get("/" + i));
            // Keep the app busy for longer than the gateway retries a connection.
            for (int i = 0; i < 3; i++)
                Await.untilStable(() -> stage.failedRequests().size());
            assertThat(stage.failedRequests()).isEmpty();
            Thread.ofVirtual().start(() -> answerOneByOne(listener));
            for (Stream stream : streams) assertThat(stream.body()).isEqualTo("one by one");
        }
    }

    private static void answerOneByOne(ServerSocketChannel listener) {
        while (listener.isOpen())
            try (SocketChannel one = listener.accept()) {
                Backend.head(Channels.newInputStream(one));
                Channels.newOutputStream(one).write("HTTP/1.0 200 OK\r\n\r\none by one".getBytes(ISO_8859_1));
            } catch (IOException closed) {
                // The listener is closed when the test ends.
            }
    }

    @Test
    void the_pages_of_one_connection_wait_for_threads() throws Exception {
        connect(counts(4_096, 100_000, 99, 256));
        stage.withPortal(request -> {
            released.await();
            return Answer.text(200, "page");
        });
        List<Stream> streams = new ArrayList<>();
        client.cork();
        for (int i = 0; i < 100; i++) streams.add(client.open(true, to(stage.portal(), "GET", "/" + i)));
        client.sync();
        released.countDown();
        for (Stream stream : streams) assertThat(stream.status()).isEqualTo(200);
    }

    @Test
    void streams_count_against_the_limit_of_their_address() throws Exception {
        connect(counts(2, 100_000, 1_000, 256));
        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < 5; i++) streams.add(get("/held"));
        assertThat(post("/echo").reset()).isEqualTo(REFUSED_STREAM);
        Await.until(() -> backend.requests().size() >= 3);
        Await.untilStable(() -> backend.requests().size());
        assertThat(backend.requests()).hasSize(3);
        released.countDown();
        for (Stream stream : streams) assertThat(stream.status()).isEqualTo(200);
    }

    @Test
    void limits_the_total_header_size_of_queued_streams() throws Exception {
        connect(counts(1, 100_000, 1_000, 256));
        List<Stream> streams = new ArrayList<>(List.of(get("/held"), get("/held")));
        for (int i = 0; i < 4; i++) streams.add(largeHead());
        assertThat(largeHead().reset()).isEqualTo(REFUSED_STREAM);
        released.countDown();
        for (Stream stream : streams) assertThat(stream.status()).isEqualTo(200);
    }

    /// Sends a request with large headers. Four such requests stay below 128 KiB, and five exceed it.
    private Stream largeHead() throws IOException {
        return get("/waits", "a", "b".repeat(30_000));
    }

    @Test
    void another_replica_responds_if_one_fails_or_is_unreachable() throws Exception {
        connect();
        stage.withReplica(new SessionId("cccccccccccccccc"), backend.endpoint(), false)
                .withReplica(new SessionId("dddddddddddddddd"), new Endpoint.Tcp(1), false);
        for (int i = 0; i < 4; i++)
            assertThat(ofService("POST", "/echo", false).send("body " + i, true).body())
                    .isEqualTo("body " + i);
        try (Backend breaksOff = new Backend((_, _, _) -> false)) {
            stage.withReplica(new SessionId("eeeeeeeeeeeeeeee"), breaksOff.endpoint(), false);
            for (int i = 0; i < 6; i++)
                assertThat(ofService("GET", "/" + i, true).body()).isEqualTo("/" + i);
            assertThat(breaksOff.connections()).isPositive();
        }
    }

    private Stream ofService(String method, String path, boolean ends) throws IOException {
        return client.open(ends, to(stage.portal(), method, "/service/site" + path, "authorization", "Bearer ada"));
    }

    @Test
    void stream_permits_are_released_when_their_connection_closes() throws Exception {
        connect(counts(1, 100_000, 1_000, 256));
        get("/held");
        get("/held");
        Await.until(() -> backend.requests().size() == 2);
        client.close();
        Await.until(() -> stage.gateway().connections() == 0);
        client = new RawHttp2Client(stage.gateway().address());
        get("/held");
        assertThat(get("/beside").body()).isEqualTo("/beside");
    }

    @Test
    void rejects_a_stream_over_the_concurrency_limit() throws Exception {
        connect(counts(4_096, 100_000, 1_000, 2));
        for (int i = 0; i < Http2Limits.MAX_STREAMS; i++) get("/held");
        assertThat(get("/held").reset()).isEqualTo(REFUSED_STREAM);
    }

    @Test
    void disconnects_a_client_that_keeps_resetting_streams() throws Exception {
        connect();
        get("/lease").status();
        client.cork();
        for (int i = 0; i < Http2Limits.MAX_OVERHEAD_FRAMES * 3 / 2; i++) {
            if (i % 2 == 0) get("/held").cancel();
            else get("/held", "Upper", "case");
        }
        assertThat(client.readToEnd().error()).isEqualTo(ENHANCE_YOUR_CALM);
    }

    @Test
    void disconnects_a_client_whose_requests_keep_being_rejected() throws Exception {
        connect();
        for (int i = 0;
                i < 2 * Http2Limits.MAX_OVERHEAD_FRAMES && stage.metrics().refusals(Refusal.LIMIT) == 0;
                i++) client.open(true, to("other.test", "HEAD", "/"));
        assertThat(client.readToEnd().error()).isEqualTo(ENHANCE_YOUR_CALM);
    }

    /// Closing a socket that still receives data resets the connection, which can destroy the GOAWAY on its way.
    @Test
    @Tag("slow")
    void a_failed_connection_lingers_although_the_event_loop_was_stalled_before() throws Exception {
        connect();
        stage.stallEventLoopOnce(Duration.ofMillis(2_200)); // This is longer than the gateway's linger time.
        client.cork();
        get("/held");
        client.frame(Http2FrameTypes.RST_STREAM, 0, 99, new byte[4]);
        assertThat(client.readToEnd().error()).isEqualTo(PROTOCOL_ERROR);
        // A closed socket would respond to the first of these frames with a reset, and the next write would fail.
        // The frames are few, because a busy machine must send them within the linger time.
        for (int i = 0; i < 100; i++) client.frame(Http2FrameTypes.DATA, 0, 1, new byte[4_096]);
        assertThat(stage.gateway().connections()).isOne();
    }

    @Test
    void a_header_compression_bomb_closes_the_connection() throws Exception {
        connect();
        // Add a 3,967-byte field `a` to the dynamic table and reference it seven times (RFC 7541, 6.1 and 6.2.1).
        ByteBuffer block = ByteBuffer.allocate(6 + 3967 + 7)
                .put(new byte[] {0x40, 1, 'a', 127, (byte) 0x80, 30})
                .put("b".repeat(3967).getBytes(ISO_8859_1));
        while (block.hasRemaining()) block.put((byte) (0x80 | 62));
        client.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 1, block.array());
        assertThat(client.readToEnd().error()).isEqualTo(ENHANCE_YOUR_CALM);
    }

    @Test
    @Tag("slow")
    void a_stream_that_stays_queued_too_long_gets_503() throws Exception {
        Duration minute = Duration.ofMinutes(1);
        GatewayLimits.Timeouts timeouts = new GatewayLimits.Timeouts(
                GatewayLimits.Timeouts.DEFAULT.head(), minute, minute, minute, minute, minute, minute, minute, minute);
        connect(new GatewayLimits(
                GatewayLimits.Sizes.DEFAULT, counts(1, 100_000, 1_000, 256).counts(), timeouts));
        get("/held");
        get("/held");
        assertThat(get("/held").status()).isEqualTo(503);
    }

    @Test
    void a_rejected_upload_may_continue_briefly_and_is_then_reset() throws Exception {
        connect();
        Stream upload = client.open(false, to(stage.origin(ADA_SESSION), "POST", "/echo"));
        assertThat(upload.status()).isEqualTo(401);
        client.sync();
        assertThat(upload.window()).isGreaterThan(1_000_000);
        assertThat(upload.send(new byte[1_000_000], false).reset()).isEqualTo(NO_ERROR);
        assertThat(get("/next").status()).isEqualTo(200);
    }

    @Test
    @Tag("real")
    void curl_shows_the_response_to_a_rejected_upload(@TempDir Path directory) throws Exception {
        open(GatewayLimits.DEFAULT);
        Path body = Files.write(directory.resolve("body"), new byte[1_000_000]);
        Process curl = new ProcessBuilder(
                        "curl",
                        "-sSk",
                        "--noproxy",
                        "*",
                        "-m",
                        "60",
                        "-o",
                        "/dev/null",
                        "-w",
                        "HTTP/%{http_version} %{http_code}",
                        "-H",
                        "Host: " + stage.origin(ADA_SESSION),
                        "--data-binary",
                        "@" + body,
                        "https://127.0.0.1:" + stage.gateway().address().getPort())
                .redirectErrorStream(true)
                .start();
        assertThat(curl.getInputStream()).hasContent("HTTP/2 401");
    }

    @Test
    void endless_continuation_frames_close_the_connection() throws Exception {
        open(GatewayLimits.DEFAULT);
        for (int bytes : new int[] {0, 16 * 1024}) {
            try (RawHttp2Client endless = new RawHttp2Client(stage.gateway().address())) {
                endless.cork();
                endless.frame(Http2FrameTypes.HEADERS, 0, 1, new byte[0]);
                for (int i = 0; i < (bytes == 0 ? 100 : 4); i++)
                    endless.frame(Http2FrameTypes.CONTINUATION, 0, 1, new byte[bytes]);
                assertThat(endless.readToEnd().error()).isNotEqualTo(NO_ERROR);
            }
        }
    }

    @Test
    @Tag("slow")
    void inactivity_times_out_an_upload_a_download_and_finally_the_connection() throws Exception {
        connect(shortTimeouts(Duration.ofSeconds(1)));
        Stream download = get("/endless").pauseReading();
        Stream upload = post("/echo", "content-length", "4");
        assertThat(upload.status()).isEqualTo(408);
        assertThat(download.reset()).isEqualTo(INTERNAL_ERROR);
        assertThat(client.readToEnd()).isEqualTo(new GoAway(upload.id, NO_ERROR));
    }

    @Test
    void a_sign_out_ends_that_user_s_streams_and_no_others() throws Exception {
        connect();
        stage.with(BEN_SESSION, "ben", backend).withPortal(request -> new Answer.Events(new IdleFeed()));
        Stream hers = get("/events");
        Stream page = client.open(true, to(stage.portal(), "GET", "/", "cookie", "carrel_user=ada"));
        Stream his = client.open(true, to(stage.origin(BEN_SESSION), "GET", "/events", "cookie", "carrel_user=ben"));
        client.await(() -> hers.received() > 0 && his.received() > 0 && !page.heads.isEmpty());
        stage.signOut("ada");
        assertThat(hers.reset()).isEqualTo(INTERNAL_ERROR);
        assertThat(page.body()).endsWith("event: out\ndata: {}\n\n");
        assertThat(get("/again").status()).isEqualTo(401);
        released.countDown();
        assertThat(his.body()).isEqualTo(":\n\n");
    }

    @Test
    void shutdown_sends_goaway_completes_responses_and_resets_event_streams() throws Exception {
        connect();
        Stream events = get("/events");
        Stream held = get("/held");
        client.await(() -> events.received() > 0);
        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(() -> stage.gateway().close(Duration.ofMinutes(1)));
        client.await(() -> client.goAways.contains(new GoAway(held.id, NO_ERROR)));
        assertThat(get("/late").reset()).isEqualTo(REFUSED_STREAM);
        assertThat(events.reset()).isEqualTo(INTERNAL_ERROR);
        released.countDown();
        assertThat(held.body()).isEqualTo("/held");
        client.readToEnd();
        client.close();
        closed.get(30, TimeUnit.SECONDS);
    }

    @Test
    void a_hot_restart_sends_goaway_and_completes_requests_in_flight() throws Exception {
        connect();
        Stream held = get("/held");
        Await.until(() -> backend.requests().size() == 1);
        GatewayHandoff departure = stage.gateway().startHandoff();
        departure.listeners().forEach(ListeningSocket::close);
        departure.sweep();
        assertThat(departure.remaining()).hasSize(1);
        assertThat(departure.takeHandedOver()).isEmpty();
        client.await(() -> client.goAways.contains(new GoAway(held.id, NO_ERROR)));
        released.countDown();
        assertThat(held.body()).isEqualTo("/held");
        client.readToEnd();
        client.close();
        Await.until(() -> departure.connections() == 0);
    }

    @Test
    void a_connection_closes_at_its_request_limit_without_losing_requests_in_flight() throws Exception {
        connect(counts(4_096, 2, 1_000, 256));
        client.cork();
        List<Stream> streams = List.of(get("/1"), get("/2"), get("/3"));
        for (Stream stream : streams) assertThat(stream.status()).isEqualTo(200);
        assertThat(client.readToEnd()).isEqualTo(new GoAway(streams.getLast().id, NO_ERROR));
    }

    @Test
    void a_client_that_disconnects_leaks_no_connections() throws Exception {
        connect();
        Stream download = get("/endless").pauseReading();
        post("/echo").send("ab", false);
        client.await(() -> download.received() == WINDOW);
        client.close();
        Await.until(() -> stage.gateway().connections() == 0 && backend.openConnections() == 0);
    }

    @Test
    @Needs(Needs.Thing.CHROMIUM)
    void a_browser_loads_a_page_with_fifty_files_over_one_connection() throws Exception {
        open(GatewayLimits.DEFAULT);
        String origin = "https://" + stage.origin(ADA_SESSION);
        try (Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright);
                BrowserContext context =
                        browser.newContext(new Browser.NewContextOptions().setIgnoreHTTPSErrors(true))) {
            context.addCookies(List.of(new Cookie("carrel_user", "ada").setUrl(origin)));
            Page page = context.newPage();
            page.navigate(origin + "/page");
            assertThat(page.evaluate("window.loaded")).isEqualTo(FILES);
            // A file that needed a new connection would have a nonzero connect time.
            assertThat(page.evaluate("""
                    performance.getEntriesByType('resource').filter(file => /\\d\\.js$/.test(file.name)
                        && file.nextHopProtocol === 'h2' && file.connectStart === file.connectEnd).length""")).isEqualTo(FILES);
        }
    }

    private static final class IdleFeed implements Feed<Answer.Event> {
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public Optional<Answer.Event> next(Duration timeout) throws InterruptedException {
            closed.await();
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

    private void open(GatewayLimits limits) throws IOException {
        stage = new GatewayFixture(GatewayFixture.settings(limits).with(certificate::context))
                .with(ADA_SESSION, "ada", backend);
    }

    private void connect() throws IOException {
        connect(GatewayLimits.DEFAULT);
    }

    private void connect(GatewayLimits limits) throws IOException {
        open(limits);
        client = new RawHttp2Client(stage.gateway().address());
    }

    private static GatewayLimits counts(int perAddress, int requests, int pages, int upstream) {
        GatewayLimits.Counts counts =
                new GatewayLimits.Counts(32_768, perAddress, requests, pages, 8_192, upstream, upstream);
        return new GatewayLimits(GatewayLimits.Sizes.DEFAULT, counts, GatewayLimits.Timeouts.DEFAULT);
    }

    /// Returns limits with short timeouts.
    /// @param timeout the inactivity timeout for uploads and downloads; idle connections get ten times as long
    private static GatewayLimits shortTimeouts(Duration timeout) {
        Duration minute = Duration.ofMinutes(1);
        return new GatewayLimits(
                GatewayLimits.Sizes.DEFAULT,
                GatewayLimits.Counts.DEFAULT,
                new GatewayLimits.Timeouts(
                        minute, timeout, timeout.multipliedBy(10), minute, minute, minute, timeout, minute, minute));
    }

    private Stream get(String path, String... fields) throws IOException {
        return client.open(true, request("GET", path, fields));
    }

    private Stream post(String path, String... fields) throws IOException {
        List<String> request = request("POST", path, fields);
        request.addAll(List.of("origin", "https://" + stage.origin(ADA_SESSION)));
        return client.open(false, request);
    }

    /// Returns the header fields of a request from ada to her session.
    private List<String> request(String method, String path, String... fields) {
        List<String> request = to(stage.origin(ADA_SESSION), method, path, "cookie", "carrel_user=ada");
        request.addAll(List.of(fields));
        return request;
    }

    private static List<String> to(String authority, String method, String path, String... fields) {
        List<String> request =
                new ArrayList<>(List.of(":method", method, ":scheme", "https", ":authority", authority, ":path", path));
        request.addAll(List.of(fields));
        return request;
    }
}
