package org.carrel.tools.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.config.detection.Bundle;
import org.carrel.config.detection.UnpublishableException;

/// A sample that the demo publishes for all its users.
record DemoItem(ApiClient owner, String name, String title, String description) {
    private static final String PUBLISHED = ApiProtocol.ROOT + "/published";
    private static final String CONTENT = "/__api__/v1/content";

    boolean isLive() throws IOException {
        return find().filter(item -> item.has("live")).isPresent();
    }

    /// Starts the build, whose result appears on the item's page.
    /// @param kind as for `carrel publish --kind`
    void publish(Path directory, String kind) throws IOException {
        Bundle bundle;
        try {
            bundle = Bundle.of(directory, new Bundle.Hints(Optional.of(kind), Optional.empty(), false));
        } catch (UnpublishableException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
        Optional<JsonNode> unfinished = find();
        JsonNode item = unfinished.isPresent()
                ? unfinished.get()
                : owner.post(CONTENT, Map.of("name", name, "title", title), JsonNode.class);
        String path = "/" + item.path("guid").asText();
        owner.post(PUBLISHED + path + "/description", Map.of("description", description));
        owner.post(PUBLISHED + path + "/permissions", Map.of("everybody", true));
        JsonNode uploaded = owner.upload(
                CONTENT + path + "/bundles", "application/gzip", out -> bundle.writeTo(out, _ -> {}), JsonNode.class);
        owner.post(
                CONTENT + path + "/deploy",
                Map.of("bundle_id", uploaded.path("id").asText()));
    }

    private Optional<JsonNode> find() throws IOException {
        return owner.list(PUBLISHED, JsonNode.class).stream()
                .filter(item -> item.path("name").asText().equals(name))
                .findFirst();
    }
}
