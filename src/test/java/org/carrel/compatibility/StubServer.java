package org.carrel.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiFunction;

/// An HTTP server on loopback with prepared responses, against which commands are run.
final class StubServer implements AutoCloseable {
    record Response(int status, JsonNode body) {}

    /// @param output standard output and standard error together
    record Result(int exitCode, String output) {}

    private final HttpServer server;

    /// @param responses returns the response for an HTTP method and path
    StubServer(BiFunction<String, String, Response> responses) throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                Response response = responses.apply(
                        exchange.getRequestMethod(), exchange.getRequestURI().getPath());
                byte[] body = response.body().toString().getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().add("Content-Type", "application/json");
                exchange.sendResponseHeaders(response.status(), body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    Result run(Path home, String... arguments) throws ReflectiveOperationException {
        return runAgainst(server.getAddress().getPort(), home, arguments);
    }

    static Result runAgainst(int port, Path home, String... arguments) throws ReflectiveOperationException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Map<String, String> variables = Map.of("CARREL_URL", "http://127.0.0.1:" + port, "CARREL_TOKEN", "carrel_test");
        int exitCode = EntryPoints.run(
                variables, home, new PrintStream(output, true, StandardCharsets.UTF_8), Map.of(), arguments);
        return new Result(exitCode, output.toString(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
