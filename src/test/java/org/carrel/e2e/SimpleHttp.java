package org.carrel.e2e;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.carrel.support.TrustAllTls;

/// Sends requests with exactly the given headers, for tests that bring their own credentials. Follows no redirects.
public final class SimpleHttp implements AutoCloseable {
    private final String address;
    private final HttpClient client;

    /// @param address such as `http://localhost:8080`
    public SimpleHttp(String address) throws Exception {
        this.address = address;
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(TrustAllTls.context())
                .build();
    }

    public static Map<String, String> bearer(String token) {
        return Map.of("Authorization", "Bearer " + token);
    }

    public static Map<String, String> basic(String user, String password) {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    static Map<String, String> with(Map<String, String> headers, String name, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, value);
        return all;
    }

    /// @param body empty for none; JSON unless the headers name another type
    public HttpResponse<String> send(String method, String path, Map<String, String> headers, String body)
            throws Exception {
        return send(method, path, headers, body.getBytes(StandardCharsets.UTF_8));
    }

    HttpResponse<String> send(String method, String path, Map<String, String> headers, byte[] body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, BodyPublishers.ofByteArray(body));
        if (body.length > 0) request.header("Content-Type", "application/json");
        headers.forEach(request::setHeader);
        return client.send(request.build(), BodyHandlers.ofString());
    }

    /// Repeats a GET until its response contains `text`.
    /// @return the body of that response
    String await(String path, Map<String, String> headers, String text) throws Exception {
        String[] body = {""};
        RunningCarrel.await(text + " in " + path, () -> {
            try {
                body[0] = send("GET", path, headers, "").body();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            return body[0].contains(text);
        });
        return body[0];
    }

    @Override
    public void close() {
        client.close();
    }
}
