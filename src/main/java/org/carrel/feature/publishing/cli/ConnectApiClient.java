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
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.base.http.client.StreamingRequestBody;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.jspecify.annotations.Nullable;

/// Calls the publishing API under `/__api__`, which all publishing clients use to deploy apps.
final class ConnectApiClient {
    private static final String CONTENT = "/__api__/v1/content";
    private static final String TASKS = "/__api__/v1/tasks/";
    /// The maximum number of consecutive failed polls, which are one second apart. Failures are tolerated because a
    /// gateway may restart during a build.
    private static final int MAX_FAILED_POLLS = 30;
    private static final long RETRY_DELAY_MILLIS = 1000;

    private final ApiClient client;

    record Content(String guid) {}

    private record Limits(
            @JsonProperty("max_bundle_bytes") @Nullable Long maxBytes) {}

    private record Uploaded(String id) {}

    private record StartResult(@JsonProperty("task_id") String task) {}

    private record Progress(
            List<String> output,
            int last,
            boolean finished,
            int code,
            @Nullable String error) {}

    ConnectApiClient(ApiClient client) {
        this.client = client;
    }

    /// Returns the current user's apps that have this name.
    List<Content> findByName(String name) throws IOException {
        String query = "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        return List.of(client.get(CONTENT + query, Content[].class));
    }

    /// Returns the maximum total size of an app's files, or empty if the server is too old to report it.
    Optional<Long> maxBytes() throws IOException {
        return Optional.ofNullable(client.get("/__api__/server_settings/applications", Limits.class)
                .maxBytes());
    }

    Content create(String name, String title) throws IOException {
        return client.post(CONTENT, Map.of("name", name, "title", title), Content.class);
    }

    /// Deletes a newly created app whose first upload failed.
    void discard(String guid) {
        try {
            client.delete(CONTENT + "/" + guid);
        } catch (IOException unreached) {
            // The empty app remains, and the next upload with the same name reuses it.
        }
    }

    void setTitle(String guid, String title) throws IOException {
        client.patch(CONTENT + "/" + guid, Map.of("title", title));
    }

    void setVariables(String guid, Map<String, String> values) throws IOException {
        client.patch(
                CONTENT + "/" + guid + "/environment",
                values.entrySet().stream()
                        .map(one -> Map.of("name", one.getKey(), "value", one.getValue()))
                        .toList());
    }

    /// Uploads a bundle and returns its ID.
    String upload(String guid, StreamingRequestBody archive) throws IOException {
        return client.upload(CONTENT + "/" + guid + "/bundles", "application/gzip", archive, Uploaded.class)
                .id();
    }

    /// Starts a deployment and returns the task ID, which is also the deployment ID.
    String deploy(String guid, String bundle, boolean activates) throws IOException {
        Map<String, Object> request = Map.of("bundle_id", bundle, "activate", activates);
        return client.post(CONTENT + "/" + guid + "/deploy", request, StartResult.class)
                .task();
    }

    /// Waits until the deployment has succeeded. The server enforces the time limit.
    /// @param log receives each log line as it arrives, without control characters
    /// @throws CommandException if the deployment fails
    void await(String task, Consumer<String> log) throws IOException, CommandException, InterruptedException {
        for (int first = 0; ; ) {
            Progress progress = poll(TASKS + task + "?wait=1&first=" + first);
            progress.output().forEach(line -> log.accept(Formatting.clean(line)));
            first = progress.last();
            if (!progress.finished()) continue;
            if (progress.code() == 0) return;
            throw new CommandException(
                    ExitCode.FAILED,
                    "The deployment failed: " + Formatting.clean(Objects.requireNonNullElse(progress.error(), "")));
        }
    }

    private Progress poll(String path) throws IOException, CommandException, InterruptedException {
        for (int attempt = 1; attempt <= MAX_FAILED_POLLS; attempt++) {
            try {
                return client.get(path, Progress.class);
            } catch (IOException failure) {
                if (failure instanceof ApiException answer && ExitCode.of(answer) != ExitCode.UNAVAILABLE) throw answer;
                Thread.sleep(RETRY_DELAY_MILLIS);
            }
        }
        throw new CommandException(
                ExitCode.UNAVAILABLE,
                "Carrel at " + client.address().text() + " stopped responding. The deployment may still be"
                        + " running. To check the result, run: carrel published");
    }
}
