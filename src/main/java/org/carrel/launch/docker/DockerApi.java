package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.launch.ContainerHost;

/// A minimal client for the Docker Engine API. Each request uses a new connection, because local connections are cheap.
/// Paths have no version prefix, so the engine uses its latest API version. The fields that Carrel reads have not
/// changed since v1.41 (2020). Source: https://docs.docker.com/reference/api/engine/
record DockerApi(DockerApi.Connector connector, Duration timeout) {
    /// Opens connections to the container engine.
    @FunctionalInterface
    interface Connector {
        SocketChannel open() throws IOException;
    }

    static final ObjectMapper JSON = new ObjectMapper();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_RESPONSE_BYTES = 16 * 1024 * 1024;

    DockerApi(Connector connector) {
        this(connector, TIMEOUT);
    }

    /// An error response from the engine.
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1;

        final int status;

        Refused(int status, String message) {
            super(message);
            this.status = status;
        }
    }

    /// @throws Refused if the status is 400 or higher. The exception contains the engine's message
    JsonNode request(String method, String target, Optional<JsonNode> content) throws IOException {
        byte[] body = content.isPresent() ? JSON.writeValueAsBytes(content.get()) : new byte[0];
        try (HttpExchange exchange = send(method, target, List.of(), body, timeout)) {
            byte[] response = exchange.body().readNBytes(MAX_RESPONSE_BYTES);
            return response.length == 0 ? MissingNode.getInstance() : JSON.readTree(response);
        }
    }

    JsonNode get(String target) throws IOException {
        return request("GET", target, Optional.empty());
    }

    /// Returns the resource, or empty if the engine responds with 404.
    Optional<JsonNode> find(String target) throws IOException {
        try {
            return Optional.of(get(target));
        } catch (Refused refused) {
            if (refused.status == 404) return Optional.empty();
            throw refused;
        }
    }

    /// Sends a request whose response is a stream of JSON objects.
    /// @param readTimeout the maximum time to wait for the next object
    void stream(String method, String target, List<String> headers, Duration readTimeout, Consumer<JsonNode> each)
            throws IOException {
        try (HttpExchange exchange = send(method, target, headers, new byte[0], readTimeout);
                MappingIterator<JsonNode> all = JSON.readerFor(JsonNode.class).readValues(exchange.body())) {
            while (all.hasNextValue()) each.accept(all.nextValue());
        }
    }

    interface BodyReader {
        void read(InputStream bytes) throws IOException;
    }

    void read(String target, BodyReader reader) throws IOException {
        try (HttpExchange exchange = send("GET", target, List.of(), new byte[0], timeout)) {
            reader.read(exchange.body());
        }
    }

    private HttpExchange send(String method, String target, List<String> headers, byte[] body, Duration readTimeout)
            throws IOException {
        HttpExchange exchange;
        try {
            exchange = HttpExchange.send(open(), method, target, headers, body, readTimeout);
        } catch (SocketTimeoutException late) {
            throw new IOException(
                    "the container engine did not respond within " + readTimeout.toSeconds()
                            + " s; check it with `docker info`",
                    late);
        }
        if (exchange.status() < 400) return exchange;
        try (exchange) {
            String text = new String(exchange.body().readNBytes(16 * 1024), java.nio.charset.StandardCharsets.UTF_8);
            throw new Refused(exchange.status(), message(text));
        }
    }

    private SocketChannel open() throws Refused {
        try {
            return connector.open();
        } catch (IOException unreachable) {
            throw new Refused(503, ContainerHost.unreachableMessage(unreachable));
        }
    }

    private static String message(String response) {
        try {
            return JSON.readTree(response).path("message").asText(response.strip());
        } catch (IOException noJson) {
            return response.strip();
        }
    }
}
