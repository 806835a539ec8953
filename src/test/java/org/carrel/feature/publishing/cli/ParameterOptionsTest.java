package org.carrel.feature.publishing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ParameterOptionsTest {
    @Test
    void numbers_booleans_lists_and_quoted_strings_are_parsed() {
        assertThat(Stream.of("-5", "100", "0.5", "true", "[1, \"a\"]", "\"5\"").map(ParameterOptions::parse))
                .containsExactly(-5, 100, 0.5, true, List.of(1, "a"), "5");
    }

    @Test
    void everything_else_stays_text() {
        for (String text : List.of(
                "", "007", "1.10", "2.0", "-0", "1.2.3", "12e3", "2026-01-31", "null", "[a]", "{}", "1".repeat(20)))
            assertThat(ParameterOptions.parse(text)).isEqualTo(text);
    }
}
