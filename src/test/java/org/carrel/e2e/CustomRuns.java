package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.feature.publishing.schedules.RunDetails;

/// Starts and follows runs with parameters through the REST API.
final class CustomRuns {
    private CustomRuns() {}

    static HttpResponse<String> post(PublishClient owner, String path, Object body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(owner.portal() + "/api/v1/published/" + path))
                .header("Authorization", "Bearer " + owner.key())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(Json.bytes(body)))
                .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }

    /// @return the run's ID
    static String start(PublishClient owner, String guid, Map<String, Object> parameters) throws Exception {
        HttpResponse<String> response = post(owner, guid + "/custom-runs", Map.of("parameters", parameters));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(202);
        return Json.readTree(response.body().getBytes(StandardCharsets.UTF_8))
                .get("id")
                .asText();
    }

    static RunDetails await(RunningCarrel gateway, String guid, String run) throws Exception {
        String path = "/api/v1/published/" + guid + "/runs/" + run;
        ThreeMachines.awaitLong(
                "the run ends", () -> gateway.get("admin", path).get("run").has("finished"));
        return Json.readResponse(gateway.get("admin", path), RunDetails.class);
    }
}
