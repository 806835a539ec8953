package org.carrel.api;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.base.json.Json;

/// Reads a stream of server-sent events (HTML Living Standard, "Server-sent events"). Only the `event` and `data`
/// fields are supported. Reading blocks, and calling `close` from another thread aborts it.
public final class EventReader implements Closeable {
    private static final int MAX_LINE = 4 * 1024 * 1024;

    private final HttpExchange exchange;
    private final InputStream in;

    EventReader(HttpExchange exchange) {
        this.exchange = exchange;
        this.in = exchange.body();
    }

    /// @param name the event's name, which defaults to `message`
    public record Event(String name, String data) {
        public <T> T dataAs(Class<T> type) throws IOException {
            return Json.readResponse(data.getBytes(StandardCharsets.UTF_8), type);
        }
    }

    /// Returns the next event, or empty if the server has ended the stream.
    public Optional<Event> next() throws IOException {
        String name = "";
        StringBuilder data = new StringBuilder();
        while (true) {
            Optional<String> line = line();
            if (line.isEmpty()) return Optional.empty();
            String text = line.get();
            if (text.isEmpty()) {
                if (!data.isEmpty()) return Optional.of(new Event(name.isEmpty() ? "message" : name, data.toString()));
                name = "";
            } else if (text.startsWith("event:")) {
                name = value(text, 6);
            } else if (text.startsWith("data:")) {
                if (!data.isEmpty()) data.append('\n');
                data.append(value(text, 5));
                if (data.length() > MAX_LINE) throw new IOException("an event from the server is too long");
            }
        }
    }

    @Override
    public void close() throws IOException {
        exchange.close();
    }

    private Optional<String> line() throws IOException {
        try {
            return Optional.of(HttpExchange.readLine(in, MAX_LINE));
        } catch (EOFException ended) {
            return Optional.empty();
        }
    }

    private static String value(String line, int from) {
        return line.startsWith(" ", from) ? line.substring(from + 1) : line.substring(from);
    }
}
