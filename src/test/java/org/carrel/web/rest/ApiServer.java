package org.carrel.web.rest;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.user.Principal;
import org.carrel.support.TestRequest;

/// Serves the real REST API over HTTP on a loopback port, for tests of API clients.
public final class ApiServer implements AutoCloseable {
    public final RestApiFixture fixture = new RestApiFixture();
    /// The method and the path of each request.
    public final List<String> requests = new CopyOnWriteArrayList<>();
    /// If this is false, the server responds to a batch as 0.17.0 does.
    public volatile boolean hasBatches = true;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    public ApiServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    public String url() {
        return "http://localhost:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            requests.add(exchange.getRequestMethod() + " " + path);
            if (!hasBatches && path.startsWith(ApiProtocol.BATCH)) {
                write(exchange, ProblemResponses.of(requestOf(exchange), 404, "resource not found"));
                return;
            }
            switch (fixture.api.answer(requestOf(exchange))) {
                case Answer.Whole whole -> write(exchange, whole);
                case Answer.Download file -> {
                    try (var _ = file.source()) {
                        file.headers()
                                .forEach(it -> exchange.getResponseHeaders().add(it.name(), it.value()));
                        exchange.sendResponseHeaders(200, 0);
                        file.content().writeTo(exchange.getResponseBody());
                    }
                }
                case Answer.File _ -> throw new AssertionError("only the gateway serves published files");
                case Answer.Events events -> write(exchange, events);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private TestRequest requestOf(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        TestRequest request = TestRequest.of(
                        exchange.getRequestMethod(), exchange.getRequestURI().toString())
                .at("http", exchange.getRequestHeaders().getFirst("Host"));
        for (var field : exchange.getRequestHeaders().entrySet())
            if (!field.getKey().startsWith("Content-"))
                for (String value : field.getValue()) request = request.with(field.getKey(), value);
        String type = exchange.getRequestHeaders().getFirst("Content-Type");
        if (body.length > 0) request = request.body(String.valueOf(type), body);
        Optional<Principal> who = fixture.bearer(request.header("Authorization"));
        return who.isPresent() ? request.by(who.get(), AuthMethod.TOKEN) : request;
    }

    private static void write(HttpExchange exchange, Answer.Whole whole) throws IOException {
        for (Header header : whole.headers()) exchange.getResponseHeaders().add(header.name(), header.value());
        exchange.sendResponseHeaders(whole.status(), whole.body().length == 0 ? -1 : whole.body().length);
        if (whole.body().length > 0) exchange.getResponseBody().write(whole.body());
    }

    private static void write(HttpExchange exchange, Answer.Events events) throws IOException, InterruptedException {
        exchange.getResponseHeaders().add("Content-Type", "text/event-stream");
        exchange.sendResponseHeaders(200, 0);
        try (Feed<Answer.Event> feed = events.feed();
                OutputStream out = exchange.getResponseBody()) {
            while (!feed.ended()) {
                Optional<Answer.Event> event = feed.next(Duration.ofMillis(100));
                String text = event.map(it -> "event: " + it.name() + "\ndata: " + it.data() + "\n\n")
                        .orElse(": still here\n\n");
                out.write(text.getBytes(StandardCharsets.UTF_8));
                out.flush();
            }
        }
    }
}
