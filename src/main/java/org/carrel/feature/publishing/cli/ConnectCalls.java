package org.carrel.feature.publishing.cli;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.base.http.client.Upload;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.Formatting;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiException;
import org.jspecify.annotations.Nullable;

/// The calls below `/__api__` by which every publishing client deploys.
final class ConnectCalls {
    private static final String CONTENT = "/__api__/v1/content";
    private static final String TASKS = "/__api__/v1/tasks/";
    /// of polls in a row that reach nobody, a second apart: a gateway may be restarted during a build
    private static final int MISSES_MOST = 30;
    private static final long PAUSE_MILLIS = 1000;

    private final ApiClient client;

    record Content(String guid) {}

    private record Limits(
            @JsonProperty("max_bundle_bytes") @Nullable Long maxBytes) {}

    private record Uploaded(String id) {}

    private record Begun(@JsonProperty("task_id") String task) {}

    private record Progress(
            List<String> output,
            int last,
            boolean finished,
            int code,
            @Nullable String error) {}

    ConnectCalls(ApiClient client) {
        this.client = client;
    }

    /// Those of this name that the asker owns.
    List<Content> named(String name) throws IOException {
        String query = "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        return List.of(client.get(CONTENT + query, Content[].class));
    }

    /// The largest total size of an app's files. Older servers do not report it.
    Optional<Long> maxBytes() throws IOException {
        return Optional.ofNullable(client.get("/__api__/server_settings/applications", Limits.class)
                .maxBytes());
    }

    Content create(String name, String title) throws IOException {
        return client.post(CONTENT, Map.of("name", name, "title", title), Content.class);
    }

    /// A new one whose first upload failed.
    void discard(String guid) {
        try {
            client.delete(CONTENT + "/" + guid);
        } catch (IOException unreached) {
            // it stays empty, and the next upload of its name goes into it
        }
    }

    void retitle(String guid, String title) throws IOException {
        client.patch(CONTENT + "/" + guid, Map.of("title", title));
    }

    void setVariables(String guid, Map<String, String> values) throws IOException {
        client.patch(
                CONTENT + "/" + guid + "/environment",
                values.entrySet().stream()
                        .map(one -> Map.of("name", one.getKey(), "value", one.getValue()))
                        .toList());
    }

    /// @return the bundle's id
    String upload(String guid, Upload archive) throws IOException {
        return client.upload(CONTENT + "/" + guid + "/bundles", "application/gzip", archive, Uploaded.class)
                .id();
    }

    /// @return the id of the task, which is that of the deployment
    String deploy(String guid, String bundle, boolean activates) throws IOException {
        return client.post(
                        CONTENT + "/" + guid + "/deploy",
                        Map.of("bundle_id", bundle, "activate", activates),
                        Begun.class)
                .task();
    }

    /// Returns when it has succeeded; the server bounds how long that takes.
    /// @param log gets each line as it comes, fit for a terminal
    /// @throws Failure with the reason why it hasn't
    void await(String task, Consumer<String> log) throws IOException, Failure, InterruptedException {
        for (int first = 0; ; ) {
            Progress progress = poll(TASKS + task + "?wait=1&first=" + first);
            progress.output().forEach(line -> log.accept(Formatting.clean(line)));
            first = progress.last();
            if (!progress.finished()) continue;
            if (progress.code() == 0) return;
            throw new Failure(
                    Exit.FAILED,
                    "The deployment failed: " + Formatting.clean(Objects.requireNonNullElse(progress.error(), "")));
        }
    }

    private Progress poll(String path) throws IOException, Failure, InterruptedException {
        for (int misses = 1; misses <= MISSES_MOST; misses++) {
            try {
                return client.get(path, Progress.class);
            } catch (IOException missed) {
                if (missed instanceof ApiException answer && Exit.of(answer) != Exit.UNAVAILABLE) throw answer;
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        throw new Failure(
                Exit.UNAVAILABLE,
                "Carrel at " + client.address().text() + " stopped responding. The deployment may still be"
                        + " running. To check the result, run: carrel published");
    }
}
