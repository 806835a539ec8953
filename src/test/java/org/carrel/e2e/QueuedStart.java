package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.base.json.Json;

/// A start by a client that waits with its ticket, as `carrel start` does.
/// @param waits the reasons for which the client had to wait, such as `IN_LINE`
/// @param took the time until a node accepted the session, which may not be ready yet
record QueuedStart(String id, String node, Set<String> waits, Duration took) {
    /// The reason of a client that waits for capacity.
    static final String IN_LINE = "urn:carrel:in-line";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /// A client that is in line gets its response at once.
    private static final Duration PAUSE_IN_LINE = Duration.ofMillis(500);
    /// A client whose home moves also gets its response at once.
    private static final Duration PAUSE_WHILE_MOVING = Duration.ofMillis(200);

    static QueuedStart request(RunningCarrel gateway, String user, String app) throws Exception {
        Map<String, Object> request = new HashMap<>(Map.of("app", app, "queue", true));
        Set<String> waits = new TreeSet<>();
        Instant start = Instant.now();
        while (true) {
            HttpResponse<String> response = gateway.send(user, "POST", "/api/v1/sessions", Json.text(request));
            JsonNode json = gateway.json(response.body());
            Duration took = Duration.between(start, Instant.now());
            if (response.statusCode() / 100 == 2)
                return new QueuedStart(json.get("id").asText(), json.get("node").asText(), waits, took);
            assertThat(json.has("ticket")).as("%s was refused: %s", user, json).isTrue();
            assertThat(took).as("%s is still waiting: %s", user, json).isLessThan(TIMEOUT);
            request.put("ticket", json.get("ticket").asText());
            waits.add(json.path("type").asText());
            if (json.path("type").asText().equals(IN_LINE)) Thread.sleep(PAUSE_IN_LINE);
            else if (json.path("type").asText().equals("urn:carrel:moving-home")) Thread.sleep(PAUSE_WHILE_MOVING);
        }
    }
}
