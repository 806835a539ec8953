package org.carrel.domain.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.base.json.Json;
import org.junit.jupiter.api.Test;

class MessageTest {
    @Test
    void values_are_not_searched_for_placeholders() {
        assertThat(Message.of("a.b", "{x}, {y}, {x}", "{y}", "$1\\")).hasToString("{y}, $1\\, {y}");
    }

    @Test
    void redaction_reaches_the_values_of_parts() {
        Message message = Message.of("a.b", "failed: {why}", Message.of("a.c", "read {file}", "secret"));
        assertThat(Json.text(message.mapText(it -> it.replace("secret", "***"))))
                .contains("a.c")
                .doesNotContain("secret");
    }

    @Test
    void an_introduction_applies_only_to_the_first_sentence() {
        Message message = Message.plain("a; b").then(Message.plain("c")).mapFirst(it -> Message.of("a.b", "({x})", it));
        assertThat(message).hasToString("(a; b); c");
    }
}
