package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;

/// Estimates the progress of an image pull from the container engine's messages about the image's layers.
///
/// The layers' sizes are unknown at first, so all layers have the same weight. Within a layer, the download counts for
/// 90% and the extraction for 10%.
///
/// Source: Engine API v1.41, "Create an image". The status strings come from moby's `distribution` package.
final class ImagePullProgress {
    private static final double DOWNLOAD_WEIGHT = 0.9;

    private final Map<String, Double> progressByLayer = new HashMap<>();

    void update(JsonNode message) {
        String layer = message.path("id").asText();
        JsonNode detail = message.path("progressDetail");
        double fraction = detail.path("current").asDouble()
                / Math.max(1, detail.path("total").asDouble());
        switch (message.path("status").asText()) {
            case "Pulling fs layer", "Waiting" -> reached(layer, 0);
            case "Downloading" -> reached(layer, DOWNLOAD_WEIGHT * fraction);
            case "Verifying Checksum", "Download complete" -> reached(layer, DOWNLOAD_WEIGHT);
            case "Extracting" -> reached(layer, DOWNLOAD_WEIGHT + (1 - DOWNLOAD_WEIGHT) * fraction);
            case "Pull complete", "Already exists" -> reached(layer, 1);
            default -> {} // Other messages describe the whole image and not a layer.
        }
    }

    private void reached(String layer, double fraction) {
        progressByLayer.merge(layer, Math.clamp(fraction, 0, 1), Math::max);
    }

    boolean isEmpty() {
        return progressByLayer.isEmpty();
    }

    /// Returns the progress, from 0 to 100.
    int percent() {
        return (int) (100
                * progressByLayer.values().stream()
                        .mapToDouble(it -> it)
                        .average()
                        .orElse(0));
    }
}
