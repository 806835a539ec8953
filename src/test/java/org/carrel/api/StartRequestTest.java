package org.carrel.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.base.json.Json;
import org.junit.jupiter.api.Test;

class StartRequestTest {
    @Test
    void unused_fields_are_omitted_so_that_an_older_server_accepts_the_request() {
        assertThat(Json.text(StartRequest.of("lab", null))).isEqualTo("{\"app\":\"lab\"}");
    }
}
