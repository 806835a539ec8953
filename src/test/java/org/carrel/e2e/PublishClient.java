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

/// Publishes through one gateway in the same way as Posit Connect clients. A rejected request fails the test, except in
/// methods that return the raw response, such as `send`.
/// @param key an API token with the publish scope
public record PublishClient(String portal, String key) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /// The result of a deployment task.
    /// @param error empty if the task succeeded
    public record TaskResult(String error, List<String> lines) {
        public boolean succeeded() {
            return error.isEmpty();
        }
    }

    /// Creates a client with a new key.
    /// @param user `admin`, or a user whom the settings allow to publish, as in `publishing: {users: [ada]}`
    static PublishClient of(RunningCarrel carrel, String user) throws Exception {
        return new PublishClient(carrel.portal(), carrel.tokenOf(user, "publish"));
    }

    /// Returns a client that uses the same key on another gateway.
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

    /// Returns a manifest without packages.
    /// @param mode the app mode, such as `shiny` or `static`
    public static String manifest(String mode) {
        return Json.text(Map.of("version", 1, "metadata", Map.of("appmode", mode)));
    }

    /// Packs the files into a bundle.
    /// @param files the file contents by file name, including `manifest.json`
    public static byte[] bundle(Map<String, String> files) throws IOException {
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

    /// Creates an app and returns its GUID.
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

    /// Gives a user a role for the app.
    /// @param role `viewer` or `owner`
    void permit(String guid, String user, String role) throws Exception {
        call(
                "POST",
                "/v1/content/" + guid + "/permissions",
                Map.of("principal_guid", user, "principal_type", "user", "role", role));
    }

    /// Uploads a bundle and returns its ID.
    String upload(String guid, Map<String, String> files) throws Exception {
        return accepted(tryUpload(guid, BodyPublishers.ofByteArray(bundle(files))))
                .get("id")
                .asText();
    }

    HttpResponse<String> tryUpload(String guid, BodyPublisher archive) throws Exception {
        return send("POST", "/__api__/v1/content/" + guid + "/bundles", archive);
    }

    /// Starts a deployment.
    /// @param activates true to make the version live, false for a preview
    /// @return the task ID
    String deploy(String guid, String bundle, boolean activates) throws Exception {
        return call("POST", "/v1/content/" + guid + "/deploy", Map.of("bundle_id", bundle, "activate", activates))
                .get("task_id")
                .asText();
    }

    /// Polls the task once. The server may hold the request for up to a second.
    JsonNode poll(String task, int first) throws Exception {
        return get("/v1/tasks/" + task + "?wait=1&first=" + first);
    }

    TaskResult awaitTask(String task) throws Exception {
        List<String> lines = new ArrayList<>();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (int first = 0; System.nanoTime() < deadline; ) {
            JsonNode now = poll(task, first);
            now.get("output").forEach(line -> lines.add(line.asText()));
            if (now.get("finished").asBoolean())
                return new TaskResult(now.get("error").asText(), lines);
            first = now.get("last").asInt();
        }
        throw new AssertionError("the task hasn't ended: " + lines);
    }

    /// Uploads and deploys the files, and waits for the result.
    public TaskResult publish(String guid, Map<String, String> files) throws Exception {
        return awaitTask(deploy(guid, upload(guid, files), true));
    }

    /// Checks whether the app runs, in the same way as real clients.
    /// @return an object with the live version's number in `version` and its URL in `start`
    JsonNode liveStatus(String guid) throws Exception {
        String bundle = get("/v1/content/" + guid).get("bundle_id").asText();
        return accepted(send("GET", "/content/" + guid + "/_bundle" + bundle + "/", BodyPublishers.noBody()));
    }

    /// Sends a GET request.
    /// @param path relative to `/__api__`
    JsonNode get(String path) throws Exception {
        return accepted(send("GET", "/__api__" + path, BodyPublishers.noBody()));
    }

    /// Sends a request with a JSON body.
    /// @param path relative to `/__api__`
    JsonNode call(String method, String path, Object body) throws Exception {
        return accepted(send(method, "/__api__" + path, BodyPublishers.ofByteArray(Json.bytes(body))));
    }

    HttpResponse<String> send(String method, String path, BodyPublisher body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(portal + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Key " + key)
                .method(method, body);
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }

    private static JsonNode accepted(HttpResponse<String> answer) throws IOException {
        if (answer.statusCode() != 200) throw new AssertionError(answer + " " + answer.body());
        return Json.readTree(answer.body().getBytes(StandardCharsets.UTF_8));
    }
}
