package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TrialStartTest {
    @Test
    void reports_a_byte_order_mark_with_the_file_name() {
        assertThat(TrialStart.cause(parseErrorOutput("\uFEFF")).orElseThrow())
                .startsWith("app.R starts with a byte order mark");
    }

    @Test
    void reports_the_r_error_for_any_other_invalid_first_character() {
        assertThat(TrialStart.cause(parseErrorOutput("§")).orElseThrow()).endsWith("Error sourcing /srv/tides/app.R");
    }

    @Test
    void omits_the_shiny_wrapper_call_from_the_error() {
        assertThat(TrialStart.cause(List.of("Error in ..stacktraceon..({ : no such table", "Execution halted")))
                .contains("Error: no such table");
    }

    /// Returns Shiny's output for an `app.R` that starts with the given invalid character.
    private static List<String> parseErrorOutput(String first) {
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
