package org.carrel.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.carrel.base.json.Json;

/// Publishes as the clients of Posit Connect do, at one gateway. What is refused fails the test, except by `send`.
/// @param key a token of the scope `publish`
public record PublishClient(String portal, String key) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /// @param error empty when it succeeded
    public record Ended(String error, List<String> lines) {
        public boolean succeeded() {
            return error.isEmpty();
        }
    }

    /// @param user `admin`, or somebody whom the settings name: `publishing: {users: [ada]}`
    static PublishClient of(RunningCarrel carrel, String user) throws Exception {
        return new PublishClient(carrel.portal(), carrel.tokenOf(user, "publish"));
    }

    /// The same key at another gateway.
    PublishClient at(RunningCarrel carrel) throws Exception {
        PublishClient there = new PublishClient(carrel.portal(), key);
        RunningCarrel.await("the key to be known at " + carrel.portal(), there::isKnown);
        return there;
    }

    private boolean isKnown() {
        try {
            return send("GET", "/__api__/v1/user", BodyPublishers.noBody()).statusCode() == 200;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// @param mode `shiny`, `static`, …; without packages
    public static String manifest(String mode) {
        return Json.text(Map.of("version", 1, "metadata", Map.of("appmode", mode)));
    }

    /// @param files their texts by name; one of them is `manifest.json`
    static byte[] bundle(Map<String, String> files) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(packed), "UTF-8")) {
            for (var file : files.entrySet()) {
                byte[] content = file.getValue().getBytes(StandardCharsets.UTF_8);
                TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
                entry.setSize(content.length);
                tar.putArchiveEntry(entry);
                tar.write(content);
                tar.closeArchiveEntry();
            }
        }
        return packed.toByteArray();
    }

    /// @return its GUID
    public String create(String name) throws Exception {
        return call("POST", "/v1/content", Map.of("name", name)).get("guid").asText();
    }

    void setVariables(String guid, Map<String, String> variables) throws Exception {
        call(
                "PATCH",
                "/v1/content/" + guid + "/environment",
                variables.entrySet().stream()
                        .map(it -> Map.of("name", it.getKey(), "value", it.getValue()))
                        .toList());
    }

    /// @param role `viewer` or `owner`
    void permit(String guid, String user, String role) throws Exception {
        call(
                "POST",
                "/v1/content/" + guid + "/permissions",
                Map.of("principal_guid", user, "principal_type", "user", "role", role));
    }

    /// @return the bundle's id
    String upload(String guid, Map<String, String> files) throws Exception {
        return accepted(tryUpload(guid, BodyPublishers.ofByteArray(bundle(files))))
                .get("id")
                .asText();
    }

    HttpResponse<String> tryUpload(String guid, BodyPublisher archive) throws Exception {
        return send("POST", "/__api__/v1/content/" + guid + "/bundles", archive);
    }

    /// @param activates else for a preview only
    /// @return the task's id
    String deploy(String guid, String bundle, boolean activates) throws Exception {
        return call("POST", "/v1/content/" + guid + "/deploy", Map.of("bundle_id", bundle, "activate", activates))
                .get("task_id")
                .asText();
    }

    /// One look, held for up to a second.
    JsonNode poll(String task, int first) throws Exception {
        return get("/v1/tasks/" + task + "?wait=1&first=" + first);
    }

    Ended follow(String task) throws Exception {
        List<String> lines = new ArrayList<>();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (int first = 0; System.nanoTime() < deadline; ) {
            JsonNode now = poll(task, first);
            now.get("output").forEach(line -> lines.add(line.asText()));
            if (now.get("finished").asBoolean())
                return new Ended(now.get("error").asText(), lines);
            first = now.get("last").asInt();
        }
        throw new AssertionError("the task hasn't ended: " + lines);
    }

    /// Uploads, deploys and follows.
    public Ended publish(String guid, Map<String, String> files) throws Exception {
        return follow(deploy(guid, upload(guid, files), true));
    }

    /// As clients ask whether it runs.
    /// @return `version`, the number of the live one, and `start`, its address
    JsonNode started(String guid) throws Exception {
        return accepted(send("GET", "/content/" + guid + "/", BodyPublishers.noBody()));
    }

    /// @param path below `/__api__`
    JsonNode get(String path) throws Exception {
        return accepted(send("GET", "/__api__" + path, BodyPublishers.noBody()));
    }

    /// @param path below `/__api__`
    JsonNode call(String method, String path, Object body) throws Exception {
        return accepted(send(method, "/__api__" + path, BodyPublishers.ofByteArray(Json.bytes(body))));
    }

    HttpResponse<String> send(String method, String path, BodyPublisher body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(portal + path))
                .timeout(PATIENCE)
                .header("Authorization", "Key " + key)
                .method(method, body);
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }

    private static JsonNode accepted(HttpResponse<String> answer) throws IOException {
        if (answer.statusCode() != 200) throw new AssertionError(answer + " " + answer.body());
        return Json.readTree(answer.body().getBytes(StandardCharsets.UTF_8));
    }
}
