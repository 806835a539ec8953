package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.launch.EngineGate;

/// Docker's Engine API, as much as sessions need: one connection for each request, since a local one costs nothing.
/// Paths have no version, so an engine answers in its newest way; what is read here has been the same since v1.41
/// (2020). Source: https://docs.docker.com/reference/api/engine/
final class DockerApi {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ANSWER_MOST = 16 * 1024 * 1024;

    private final EngineGate.Engine way;

    DockerApi(EngineGate.Engine way) {
        this.way = way;
    }

    /// An answer that says no.
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1;

        final int status;

        Refused(int status, String message) {
            super(message);
            this.status = status;
        }
    }

    /// @throws Refused for a status of 400 and more, with the engine's own sentence
    JsonNode ask(String method, String target, Optional<JsonNode> content) throws IOException {
        byte[] body = content.isPresent() ? JSON.writeValueAsBytes(content.get()) : new byte[0];
        try (HttpExchange exchange = send(method, target, List.of(), body, PATIENCE)) {
            byte[] answer = exchange.body().readNBytes(ANSWER_MOST);
            return answer.length == 0 ? MissingNode.getInstance() : JSON.readTree(answer);
        }
    }

    JsonNode get(String target) throws IOException {
        return ask("GET", target, Optional.empty());
    }

    /// @return empty when there is no such thing
    Optional<JsonNode> find(String target) throws IOException {
        try {
            return Optional.of(get(target));
        } catch (Refused refused) {
            if (refused.status == 404) return Optional.empty();
            throw refused;
        }
    }

    /// An answer that comes piece by piece, each a JSON object.
    /// @param silence longest wait for the next one
    void follow(String method, String target, List<String> fields, Duration silence, Consumer<JsonNode> each)
            throws IOException {
        try (HttpExchange exchange = send(method, target, fields, new byte[0], silence);
                MappingIterator<JsonNode> all = JSON.readerFor(JsonNode.class).readValues(exchange.body())) {
            while (all.hasNextValue()) each.accept(all.nextValue());
        }
    }

    interface Reading {
        void of(InputStream bytes) throws IOException;
    }

    void read(String target, Reading reading) throws IOException {
        try (HttpExchange exchange = send("GET", target, List.of(), new byte[0], PATIENCE)) {
            reading.of(exchange.body());
        }
    }

    private HttpExchange send(String method, String target, List<String> fields, byte[] body, Duration silence)
            throws IOException {
        HttpExchange exchange = HttpExchange.send(open(), method, target, fields, body, silence);
        if (exchange.status() < 400) return exchange;
        try (exchange) {
            String text = new String(exchange.body().readNBytes(16 * 1024), java.nio.charset.StandardCharsets.UTF_8);
            throw new Refused(exchange.status(), message(text));
        }
    }

    private SocketChannel open() throws Refused {
        try {
            return way.open();
        } catch (IOException silent) {
            throw new Refused(503, EngineGate.silence(silent));
        }
    }

    private static String message(String answer) {
        try {
            return JSON.readTree(answer).path("message").asText(answer.strip());
        } catch (IOException noJson) {
            return answer.strip();
        }
    }
}
