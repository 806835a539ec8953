package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.support.Await;

/// A job of the user `ada`.
record RunningJob(RunningCarrel carrel, String id) {
    static RunningJob start(RunningCarrel carrel, String app, String script) throws Exception {
        return start(carrel, Map.of("app", app, "command", List.of("sh", "-c", script)));
    }

    static RunningJob start(RunningCarrel carrel, Map<String, ?> request) throws Exception {
        var response = carrel.send("ada", "POST", "/api/v1/jobs", Json.text(request));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return new RunningJob(carrel, carrel.json(response.body()).get("id").asText());
    }

    int awaitExit() throws Exception {
        JsonNode ended = carrel.awaitState("ada", id, "ended");
        assertThat(ended.at("/job/exitStatus").isInt()).as("%s", ended).isTrue();
        return ended.at("/job/exitStatus").asInt();
    }

    String log() throws Exception {
        return carrel.send("ada", "GET", "/api/v1/sessions/" + id + "/logs", "").body();
    }

    String awaitOutput() throws Exception {
        Await.until("the job has printed a line", Duration.ofMinutes(1), () -> !log().isEmpty());
        return log().strip();
    }
}
