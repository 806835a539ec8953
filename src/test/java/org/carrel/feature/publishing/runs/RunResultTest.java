package org.carrel.feature.publishing.runs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import org.carrel.base.json.Json;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;

class RunResultTest {
    @Test
    void a_long_error_is_shortened_in_every_field_and_only_once() throws IOException {
        Message error = RunResult.CANCELED.then(Message.of("test.cause", "{cause}", "x".repeat(10_000)));
        byte[] stored = Json.bytes(RunResult.failure(Instant.EPOCH, error));
        assertThat(stored.length).isLessThan(3000);
        assertThat(Json.bytes(Json.readResponse(stored, RunResult.class))).isEqualTo(stored);
    }
}
