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
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.Fetched;
import org.carrel.launch.docker.RegistryLogins.Login;

/// Images of the engine, fetched from their registries when an app says so.
final class Images {
    private static final Duration SILENCE = Duration.ofMinutes(2);

    private final DockerApi dockerApi;
    private final Optional<RegistryLogins> registryLogins;
    /// of images that apps name, as last heard
    private final Map<String, String> ids = new ConcurrentHashMap<>();

    /// @param login a file as `docker login` writes it
    Images(DockerApi dockerApi, Optional<Path> login) {
        this.dockerApi = dockerApi;
        this.registryLogins = login.map(RegistryLogins::new);
    }

    Optional<String> obstacle(Container container) throws IOException {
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

    /// Of what its name means now, or meant last while the engine is silent; empty when it isn't here.
    Optional<String> idOf(String image) {
        try {
            Optional<String> id = find(image).map(found -> found.path("Id").asText());
            id.ifPresentOrElse(it -> ids.put(image, it), () -> ids.remove(image));
            return id;
        } catch (IOException silent) {
            return Optional.ofNullable(ids.get(image));
        }
    }

    /// @return what the engine says of it
    JsonNode present(Container container) throws LaunchException {
        try {
            return find(container.image()).orElseThrow(() -> new LaunchException(missing(container.image())));
        } catch (IOException e) {
            throw unavailable(container.image(), e);
        }
    }

    private static LaunchException unavailable(String image, IOException why) {
        return new LaunchException("could not pull the image " + image + ": " + why.getMessage(), why);
    }

    void prepare(Container container, Fetched told) throws LaunchException, InterruptedException {
        String image = container.image();
        try {
            if (container.pull() == Pull.ALWAYS
                    || container.pull() == Pull.MISSING && find(image).isEmpty()) fetch(image, told);
        } catch (IOException e) {
            if (Thread.interrupted()) throw new InterruptedException("the image pull was canceled");
            throw unavailable(image, e);
        }
    }

    private void fetch(String image, Fetched told) throws IOException {
        Login login =
                registryLogins.isEmpty() ? Login.NONE : registryLogins.get().of(image);
        try {
            fetch(image, login.token(), told);
        } catch (IOException refused) {
            if (login.gap().isEmpty()) throw refused;
            throw new IOException(refused.getMessage() + " (" + login.gap().get() + ")", refused);
        }
    }

    private void fetch(String image, Optional<String> token, Fetched told) throws IOException {
        // without a tag the engine would fetch them all
        boolean exact = image.contains("@") || image.lastIndexOf(':') > image.lastIndexOf('/');
        Layers layers = new Layers();
        String[] failed = {""};
        int[] last = {-1};
        dockerApi.follow(
                "POST",
                "/images/create?fromImage=" + image + (exact ? "" : "&tag=latest"),
                token.map(it -> "X-Registry-Auth: " + it).stream().toList(),
                SILENCE,
                said -> {
                    if (said.has("error")) failed[0] = said.path("error").asText();
                    layers.hear(said);
                    // of an image that is as new as can be there is nothing to tell
                    if (layers.isEmpty() || layers.percent() <= last[0]) return;
                    last[0] = layers.percent();
                    try {
                        told.say(last[0]);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt(); // ends the reading too
                    }
                });
        if (!failed[0].isEmpty()) throw new IOException(failed[0]);
    }
}
