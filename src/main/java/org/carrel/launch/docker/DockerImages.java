package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Pull;
import org.carrel.launch.AppImages.ProgressListener;
import org.carrel.launch.LaunchException;
import org.carrel.launch.docker.RegistryLogins.Login;

/// Looks up images in the container engine, and pulls them according to each app's pull policy.
final class DockerImages {
    private static final Duration PULL_READ_TIMEOUT = Duration.ofMinutes(2);

    private final DockerApi dockerApi;
    private final Optional<RegistryLogins> registryLogins;
    /// The last known ID for each image name.
    private final Map<String, String> ids = new ConcurrentHashMap<>();

    /// @param login the credentials file, in the format that `docker login` writes
    DockerImages(DockerApi dockerApi, Optional<Path> login) {
        this.dockerApi = dockerApi;
        this.registryLogins = login.map(RegistryLogins::new);
    }

    Optional<String> problem(Container container) throws IOException {
        if (container.pull() != Pull.NEVER || find(container.image()).isPresent()) return Optional.empty();
        return Optional.of(missing(container.image()));
    }

    private static String missing(String image) {
        return "the image " + image
                + " is not on this node, and the app's settings do not allow pulling it; run `docker pull " + image
                + "`, or add `pull: missing` to the app's settings";
    }

    private Optional<JsonNode> find(String image) throws IOException {
        return dockerApi.find("/images/" + image + "/json");
    }

    /// Returns the ID to which the image name refers, or empty if the image is not on this node. If the engine is
    /// unreachable, returns the last known ID.
    Optional<String> idOf(String image) {
        try {
            Optional<String> id = find(image).map(found -> found.path("Id").asText());
            id.ifPresentOrElse(it -> ids.put(image, it), () -> ids.remove(image));
            return id;
        } catch (IOException unreachable) {
            return Optional.ofNullable(ids.get(image));
        }
    }

    /// Returns the engine's description of the container's image.
    JsonNode inspect(Container container) throws LaunchException {
        try {
            return find(container.image()).orElseThrow(() -> new LaunchException(missing(container.image())));
        } catch (IOException e) {
            throw unavailable(container.image(), e);
        }
    }

    private static LaunchException unavailable(String image, IOException cause) {
        return new LaunchException("could not pull the image " + image + ": " + cause.getMessage(), cause);
    }

    void prepare(Container container, ProgressListener listener) throws LaunchException, InterruptedException {
        String image = container.image();
        try {
            if (container.pull() == Pull.ALWAYS
                    || container.pull() == Pull.MISSING && find(image).isEmpty()) pull(image, listener);
        } catch (IOException e) {
            if (Thread.interrupted()) throw new InterruptedException("the image pull was canceled");
            throw unavailable(image, e);
        }
    }

    private void pull(String image, ProgressListener listener) throws IOException {
        Login login =
                registryLogins.isEmpty() ? Login.NONE : registryLogins.get().of(image);
        try {
            pull(image, login.token(), listener);
        } catch (IOException refused) {
            if (login.problem().isEmpty()) throw refused;
            throw new IOException(refused.getMessage() + " (" + login.problem().get() + ")", refused);
        }
    }

    private void pull(String image, Optional<String> token, ProgressListener listener) throws IOException {
        // Without a tag, the engine would pull all tags.
        boolean exact = image.contains("@") || image.lastIndexOf(':') > image.lastIndexOf('/');
        ImagePullProgress progress = new ImagePullProgress();
        String[] failed = {""};
        int[] last = {-1};
        dockerApi.stream(
                "POST",
                "/images/create?fromImage=" + image + (exact ? "" : "&tag=latest"),
                token.map(it -> "X-Registry-Auth: " + it).stream().toList(),
                PULL_READ_TIMEOUT,
                message -> {
                    if (message.has("error")) failed[0] = message.path("error").asText();
                    progress.update(message);
                    // An image that is already up to date has no progress to report.
                    if (progress.isEmpty() || progress.percent() <= last[0]) return;
                    last[0] = progress.percent();
                    try {
                        listener.onProgress(last[0]);
                    } catch (InterruptedException e) {
                        // The interrupt also stops the reading of the response.
                        Thread.currentThread().interrupt();
                    }
                });
        if (!failed[0].isEmpty()) throw new IOException(failed[0]);
    }
}
