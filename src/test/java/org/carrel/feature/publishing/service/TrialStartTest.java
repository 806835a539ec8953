package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TrialStartTest {
    @Test
    void a_byte_order_mark_is_named_with_its_file() {
        assertThat(TrialStart.cause(unparsed("\uFEFF")).orElseThrow())
                .startsWith("app.R starts with a byte order mark");
    }

    @Test
    void another_first_character_is_left_to_the_words_of_r() {
        assertThat(TrialStart.cause(unparsed("§")).orElseThrow()).endsWith("Error sourcing /srv/tides/app.R");
    }

    @Test
    void what_shiny_wraps_an_app_in_is_not_named_as_the_place_of_its_error() {
        assertThat(TrialStart.cause(List.of("Error in ..stacktraceon..({ : no such table", "Execution halted")))
                .contains("Error: no such table");
    }

    /// As Shiny says it.
    private static List<String> unparsed(String first) {
        return List.of(
                "Error in parse(file, keep.source = FALSE, srcfile = src, encoding = enc) : ",
                "  /srv/tides/app.R:1:1: unexpected input",
                "1: " + first,
                "    ^",
                "Error in sourceUTF8(fullpath, envir = new.env(parent = sharedEnv)) : ",
                "  Error sourcing /srv/tides/app.R",
                "Execution halted");
    }
}
