package org.carrel.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.http.client.StreamingRequestBody;
import org.carrel.base.json.Json;

/// A blocking, thread-safe client for the REST API. `ApiProtocol` defines the paths.
///
/// If the server responds with an error, the request methods throw `ApiException`. If the server is unreachable or the
/// connection fails, they throw a different type of `IOException`.
public final class ApiClient {
    private static final int MAX_RESPONSE_BYTES = 64 * 1024 * 1024;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STREAM_READ_TIMEOUT = Duration.ofSeconds(60);
    /// The timeout for a request with a password, which can wait for four minutes in the server's sign-in queue.
    private static final Duration PASSWORD_TIMEOUT = Duration.ofMinutes(5);
    /// The timeout for uploads. It is long because the server processes the whole archive or class list before
    /// responding.
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(5);

    private final ServerAddress address;
    private final Optional<String> authorization;
    private final Optional<SSLContext> tls;

    private ApiClient(ServerAddress address, Optional<String> authorization, Optional<SSLContext> tls) {
        this.address = address;
        this.authorization = authorization;
        this.tls = tls;
    }

    public static ApiClient anonymous(ServerAddress address) {
        return new ApiClient(address, Optional.empty(), Optional.empty());
    }

    public static ApiClient withToken(ServerAddress address, String token) {
        return new ApiClient(address, Optional.of("Bearer " + token), Optional.empty());
    }

    public static ApiClient withPassword(ServerAddress address, String user, char[] password) {
        byte[] pair = (user + ":" + new String(password)).getBytes(StandardCharsets.UTF_8);
        return new ApiClient(
                address, Optional.of("Basic " + Base64.getEncoder().encodeToString(pair)), Optional.empty());
    }

    /// Returns a client that verifies the server with the given TLS context instead of the system's trust store.
    public ApiClient trusting(SSLContext context) {
        return new ApiClient(address, authorization, Optional.of(context));
    }

    public ServerAddress address() {
        return address;
    }

    /// Returns whether this client connects through the node's local socket. The server treats a caller on that
    /// socket as an administrator who owns no sessions.
    public boolean isLocal() {
        return address instanceof ServerAddress.Local;
    }

    public <T> T get(String path, Class<T> type) throws IOException {
        return Json.readResponse(send("GET", path, new byte[0], "application/json"), type);
    }

    public <T> List<T> list(String path, Class<T> type) throws IOException {
        return Json.readItems(send("GET", path, new byte[0], "application/json"), type);
    }

    public String text(String path) throws IOException {
        return new String(send("GET", path, new byte[0], "text/plain"), StandardCharsets.UTF_8);
    }

    /// Streams a response that is too large to hold in memory.
    public void download(String path, OutputStream to) throws IOException {
        try (HttpExchange exchange =
                HttpExchange.send(address, tls, "GET", path, headers("*/*"), new byte[0], UPLOAD_TIMEOUT)) {
            if (exchange.status() != 200) throw error(exchange);
            exchange.body().transferTo(to);
        }
    }

    public <T> T post(String path, Object body, Class<T> type) throws IOException {
        return Json.readResponse(send("POST", path, Json.bytes(body), "application/json"), type);
    }

    /// Sends a POST request for which no response body is expected.
    public void post(String path, Object body) throws IOException {
        send("POST", path, Json.bytes(body), "*/*");
    }

    /// Sends a file as the body of a POST request.
    public <T> T postFile(String path, String mediaType, byte[] file, Class<T> type) throws IOException {
        return Json.readResponse(postFile(path, mediaType, file), type);
    }

    /// Sends a file, and returns the response's body, which may be empty.
    public byte[] postFile(String path, String mediaType, byte[] file) throws IOException {
        List<String> headers = headers("application/json");
        headers.add("Content-Type: " + mediaType);
        return responseBody(HttpExchange.send(address, tls, "POST", path, headers, file, UPLOAD_TIMEOUT));
    }

    /// Streams a request body that is too large to hold in memory.
    public <T> T upload(String path, String mediaType, StreamingRequestBody content, Class<T> type) throws IOException {
        List<String> headers = headers("application/json");
        headers.add("Content-Type: " + mediaType);
        return Json.readResponse(
                responseBody(HttpExchange.upload(address, tls, path, headers, content, UPLOAD_TIMEOUT)), type);
    }

    /// Sends a PATCH request and ignores the response body.
    public void patch(String path, Object body) throws IOException {
        send("PATCH", path, Json.bytes(body), "application/json");
    }

    public <T> T delete(String path, Class<T> type) throws IOException {
        return Json.readResponse(send("DELETE", path, new byte[0], "application/json"), type);
    }

    public void delete(String path) throws IOException {
        send("DELETE", path, new byte[0], "*/*");
    }

    /// Opens a stream of server-sent events. The caller must close the reader.
    public EventReader follow(String path) throws IOException {
        return follow("GET", path, new byte[0]);
    }

    /// Sends a POST request and returns the resulting stream of server-sent events. The caller must close the
    /// reader.
    public EventReader postAndFollow(String path, Object body) throws IOException {
        return follow("POST", path, Json.bytes(body));
    }

    private EventReader follow(String method, String path, byte[] body) throws IOException {
        Duration timeout = timeout(STREAM_READ_TIMEOUT);
        HttpExchange exchange =
                HttpExchange.send(address, tls, method, path, headers("text/event-stream"), body, timeout);
        try {
            if (exchange.status() != 200) throw error(exchange);
            return new EventReader(exchange);
        } catch (IOException | RuntimeException broken) {
            exchange.close();
            throw broken;
        }
    }

    byte[] send(String method, String path, byte[] body, String accept) throws IOException {
        Duration timeout = timeout(READ_TIMEOUT);
        return responseBody(HttpExchange.send(address, tls, method, path, headers(accept), body, timeout));
    }

    private Duration timeout(Duration withoutPassword) {
        return authorization.orElse("").startsWith("Basic ") ? PASSWORD_TIMEOUT : withoutPassword;
    }

    private static byte[] responseBody(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (exchange.status() < 200 || exchange.status() > 299) throw error(exchange);
            return readAll(exchange.body());
        }
    }

    private List<String> headers(String accept) {
        List<String> headers = new ArrayList<>();
        headers.add("Accept: " + accept);
        headers.add("User-Agent: carrel");
        authorization.ifPresent(value -> headers.add("Authorization: " + value));
        return headers;
    }

    private static ApiException error(HttpExchange exchange) throws IOException {
        byte[] body = readAll(exchange.body());
        boolean isProblemJson = exchange.header("Content-Type").orElse("").startsWith(ApiProtocol.PROBLEM_TYPE);
        Optional<Problem> problem =
                isProblemJson ? Optional.of(Json.readResponse(body, Problem.class)) : parseConnectError(exchange, body);
        return new ApiException(exchange.status(), problem, exchange.header("Location"));
    }

    /// Parses an error of the form `{"code": 4, "error": "message"}`. The API that publishing clients use returns
    /// errors in this form.
    private static Optional<Problem> parseConnectError(HttpExchange exchange, byte[] body) {
        try {
            return Optional.ofNullable(Json.readTree(body).path("error").textValue())
                    .map(sentence -> new Problem(sentence, exchange.status()));
        } catch (IOException noJson) {
            return Optional.empty();
        }
    }

    private static byte[] readAll(InputStream body) throws IOException {
        byte[] bytes = body.readNBytes(MAX_RESPONSE_BYTES + 1);
        if (bytes.length > MAX_RESPONSE_BYTES)
            throw new IOException("the response is larger than " + MAX_RESPONSE_BYTES + " bytes");
        return bytes;
    }
}
