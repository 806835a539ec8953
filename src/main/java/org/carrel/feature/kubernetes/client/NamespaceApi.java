package org.carrel.feature.kubernetes.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Reads and changes the objects of one namespace. A path such as `pods/NAME` is relative to the namespace, unless it
/// starts with a slash.
public record NamespaceApi(ApiServer server, String namespace) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    /// Logs and events are optional, and a user may be waiting for them.
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_LOG_BYTES = 1 << 20;
    private static final int MAX_EVENTS = 100;
    /// `Json` is not used, because valid objects can exceed its limit on the length of field names.
    private static final ObjectMapper MAPPER = new ObjectMapper();

    public JsonNode get(String path) throws IOException, InterruptedException {
        return MAPPER.readTree(send("GET", path, Optional.empty(), TIMEOUT));
    }

    /// Returns empty only if the server confirms that the object does not exist.
    public Optional<JsonNode> find(String path) throws IOException, InterruptedException {
        try {
            return Optional.of(get(path));
        } catch (KubernetesRefusal e) {
            if (e.hasReason("NotFound")) return Optional.empty();
            throw e;
        }
    }

    /// Creates an object. Unknown fields are refused, because the server would otherwise ignore a misspelled setting.
    public JsonNode create(String collection, JsonNode object) throws IOException, InterruptedException {
        return MAPPER.readTree(send("POST", collection + "?fieldValidation=Strict", Optional.of(object), TIMEOUT));
    }

    /// Creates an object, or returns the existing object with its name. Every refusal is checked with a read, because
    /// the server answers "exceeded quota" instead of `AlreadyExists` if the existing object has filled the quota.
    public JsonNode createOrGet(String collection, JsonNode object) throws IOException, InterruptedException {
        try {
            return create(collection, object);
        } catch (KubernetesRefusal e) {
            return find(collection + "/" + object.at("/metadata/name").asText()).orElseThrow(() -> e);
        }
    }

    public void dryRun(String collection, JsonNode object) throws IOException, InterruptedException {
        send("POST", collection + "?fieldValidation=Strict&dryRun=All", Optional.of(object), TIMEOUT);
    }

    public void patch(String path, JsonNode patch) throws IOException, InterruptedException {
        send("PATCH", path, Optional.of(patch), TIMEOUT);
    }

    public void deleteIfExists(String path) throws IOException, InterruptedException {
        try {
            send("DELETE", path, Optional.empty(), TIMEOUT);
        } catch (KubernetesRefusal e) {
            if (!e.hasReason("NotFound")) throw e;
        }
    }

    public List<String> log(String pod, String container, int lines) throws IOException, InterruptedException {
        String path =
                "pods/%s/log?container=%s&tailLines=%s&limitBytes=%s".formatted(pod, container, lines, MAX_LOG_BYTES);
        String text = send("GET", path, Optional.empty(), OUTPUT_TIMEOUT);
        // The limit cuts off the newest lines, which matter most.
        if (lines > 1 && text.getBytes(StandardCharsets.UTF_8).length >= MAX_LOG_BYTES)
            return log(pod, container, Math.clamp(text.lines().count() * 3 / 4, 1, lines / 2));
        return text.lines().toList();
    }

    /// Returns an object's events, ordered by their latest occurrence.
    public List<JsonNode> events(String name) throws IOException, InterruptedException {
        String path = "events?fieldSelector=involvedObject.name%3D" + name + "&limit=" + MAX_EVENTS;
        return MAPPER.readTree(send("GET", path, Optional.empty(), OUTPUT_TIMEOUT))
                .path("items")
                .valueStream()
                .sorted(Comparator.comparing(
                        event -> event.path("lastTimestamp").asText("")))
                .toList();
    }

    private String send(String method, String path, Optional<JsonNode> body, Duration timeout)
            throws IOException, InterruptedException {
        return server.send(
                method, path.startsWith("/") ? path : "/api/v1/namespaces/" + namespace + "/" + path, body, timeout);
    }
}
