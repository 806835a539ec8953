package org.carrel.e2e;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Simulates the event queue of an RStudio session (SessionClientEventService.cpp). Events are numbered and kept until
/// a later poll acknowledges them. One thread serves the polls in order and does not detect disconnected clients, so
/// undelivered events are sent again in response to the next poll.
final class RStudioEvents {
    static final int INVALID_CLIENT_ID = 4;
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(50);
    private static final Duration BATCH = Duration.ofMillis(20);
    private static final Duration LONGEST_BATCH = Duration.ofSeconds(2);
    private static final int MAX_WAITING = 200_000;
    private static final int MAX_POLLS = 1_000;

    private final LinkedBlockingQueue<Payload> pending = new LinkedBlockingQueue<>(MAX_WAITING);
    private final LinkedBlockingQueue<Poll> polls = new LinkedBlockingQueue<>(MAX_POLLS);
    private final List<Event> unseen = new ArrayList<>();
    private volatile String client = "";
    private final AtomicInteger added = new AtomicInteger();
    private volatile int acknowledged;
    private int next;

    /// The content of an event.
    /// @param data JSON text
    private record Payload(String type, String data) {}

    private record Event(int id, Payload payload) {
        String json() {
            return "{\"id\":" + id + ",\"type\":\"" + payload.type + "\",\"data\":" + payload.data + "}";
        }
    }

    private record Poll(HttpExchange exchange, String client, int lastSeen) {}

    void newClient(String id) {
        client = id;
    }

    boolean isClient(String id) {
        return client.equals(id);
    }

    /// Queues an event.
    /// @param data JSON text
    void add(String type, String data) {
        added.incrementAndGet();
        pending.add(new Payload(type, data));
    }

    int unacknowledged() {
        return added.get() - acknowledged;
    }

    /// Queues a poll.
    /// @param lastSeen the ID of the last event that the page received, or -1 for its first poll
    void poll(HttpExchange exchange, String clientId, int lastSeen) {
        polls.add(new Poll(exchange, clientId, lastSeen));
    }

    void serve() {
        try {
            while (true) {
                Poll poll = polls.take();
                try {
                    serve(poll);
                } catch (IOException gone) {
                    // The real server also ignores a disconnected client.
                }
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(Poll poll) throws IOException, InterruptedException {
        if (!isClient(poll.client)) {
            error(poll.exchange, INVALID_CLIENT_ID, "Invalid client id");
            return;
        }
        unseen.removeIf(event -> event.id <= poll.lastSeen);
        acknowledged = next - unseen.size();
        next = Math.max(next, poll.lastSeen + 1);
        Payload one = unseen.isEmpty() ? pending.poll(POLL_TIMEOUT.toSeconds(), TimeUnit.SECONDS) : pending.poll();
        long end = System.nanoTime() + LONGEST_BATCH.toNanos();
        while (one != null) {
            unseen.add(new Event(next++, one));
            one = System.nanoTime() < end ? pending.poll(BATCH.toMillis(), TimeUnit.MILLISECONDS) : null;
        }
        if (isClient(poll.client))
            result(
                    poll.exchange,
                    "[" + String.join(",", unseen.stream().map(Event::json).toList()) + "]");
        else error(poll.exchange, INVALID_CLIENT_ID, "Invalid client id");
    }

    /// Sends a JSON-RPC response with `json` as its result.
    static void result(HttpExchange exchange, String json) throws IOException {
        send(exchange, "application/json", "{\"result\":" + json + "}");
    }

    static void error(HttpExchange exchange, int code, String message) throws IOException {
        send(exchange, "application/json", "{\"error\":{\"code\":" + code + ",\"message\":\"" + message + "\"}}");
    }

    static void send(HttpExchange exchange, String type, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
