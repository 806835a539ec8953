package org.carrel.api;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.base.json.Json;

/// Applies an operation without a request body to many rows, in one request (ADR 156). COMPAT(0.17.0): A server of
/// 0.17.0 has no batches, and gets one request for each row.
/// @param batchPath `ApiProtocol.BATCH` or `ApiProtocol.PASSWORD_BATCH`
/// @param path the path of a single request, with `{}` in the place of a row's value
public record BatchClient(ApiClient client, String batchPath, String method, String path) {
    /// So many user names fit in one request body.
    private static final int MAX_ROWS_PER_REQUEST = 500;

    @FunctionalInterface
    public interface RowResponse {
        /// @throws IOException the exception that a single request would have thrown
        byte[] body() throws IOException;
    }

    @FunctionalInterface
    public interface Listener {
        void onRow(String value, RowResponse response) throws IOException;
    }

    /// Passes each row's response to the listener when it arrives. A failed row does not stop the others.
    public void sendAll(List<String> values, Listener listener) throws IOException {
        send(values, false, listener);
    }

    /// Throws the first failure, after which no further row is started.
    /// @param onDone receives the value of each row that has succeeded
    public void sendUntilFailure(List<String> values, Consumer<String> onDone) throws IOException {
        send(values, true, (value, response) -> {
            response.body();
            onDone.accept(value);
        });
    }

    private void send(List<String> values, boolean stopsAtFailure, Listener listener) throws IOException {
        for (int start = 0; start < values.size(); start += MAX_ROWS_PER_REQUEST) {
            List<String> part = values.subList(start, Math.min(values.size(), start + MAX_ROWS_PER_REQUEST));
            Optional<EventReader> events = part.size() == 1 ? Optional.empty() : open(part, stopsAtFailure);
            if (events.isPresent()) read(events.get(), part, listener);
            else for (String value : part) listener.onRow(value, sendOne(value));
        }
    }

    /// @return empty if the server has no batches
    private Optional<EventReader> open(List<String> values, boolean stopsAtFailure) throws IOException {
        var request = new BatchRequest(method, path, values, null, stopsAtFailure ? List.of() : null);
        try {
            return Optional.of(client.postAndFollow(batchPath, request));
        } catch (ApiException refused) {
            if (refused.status() == 404) return Optional.empty();
            throw refused;
        }
    }

    private static void read(EventReader events, List<String> values, Listener listener) throws IOException {
        int count = 0;
        try (events) {
            for (var event = events.next(); event.isPresent(); event = events.next()) {
                if (!event.get().name().equals(BatchRow.EVENT)) continue;
                BatchRow row = event.get().dataAs(BatchRow.class);
                count++;
                listener.onRow(values.get(row.index()), () -> bodyOf(row));
            }
        }
        if (count < values.size())
            throw new IOException("the server ended the action after " + count + " of " + values.size() + " rows");
    }

    private static byte[] bodyOf(BatchRow row) throws IOException {
        byte[] body = row.body().getBytes(StandardCharsets.UTF_8);
        if (row.status() < 300) return body;
        throw new ApiException(row.status(), Optional.of(Json.readResponse(body, Problem.class)), Optional.empty());
    }

    private RowResponse sendOne(String value) {
        byte[] request = method.equals("POST") ? "{}".getBytes(StandardCharsets.UTF_8) : new byte[0];
        try {
            byte[] body = client.send(method, path.replace(BatchRequest.PLACEHOLDER, value), request, "*/*");
            return () -> body;
        } catch (IOException failed) {
            return () -> {
                throw failed;
            };
        }
    }
}
